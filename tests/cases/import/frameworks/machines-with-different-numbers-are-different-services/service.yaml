Name: shop
Port: 80
A: {Target: 'k8s://a/rpc:1'}
B: {Target: 'k8s://b/rpc:1'}
