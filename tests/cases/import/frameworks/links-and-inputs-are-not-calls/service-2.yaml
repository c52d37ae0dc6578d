Name: shop
Port: 2
In: {Brokers: [kafka], Group: g}
