Name: orders
ListenOn: :9001
Etcd: {Key: orders.rpc}
Timeout: 500
