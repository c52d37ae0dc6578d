Name: shop
Port: 8888
Orders: {Etcd: {Hosts: ['etcd:2379'], Key: orders.rpc}, Timeout: 5000}
Users: {Endpoints: ['127.0.0.1:9002']}
Telemetry: {Endpoint: 'http://jaeger:14268'}
