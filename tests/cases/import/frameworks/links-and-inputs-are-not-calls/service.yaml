Name: a
Port: 1
Out: {Addrs: [kafka], Topic: t}
