Name: users
ListenOn: 0.0.0.0:9002
