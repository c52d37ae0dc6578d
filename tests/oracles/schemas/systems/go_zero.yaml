# Services of go-zero. A gateway calls an API, which calls a server that it finds in etcd.
Name: gateway
Port: 8000
# Switching it off has an effect only if it is shorter than the timeouts of calls.
Timeout: 2500
MaxConns: 20000
Upstreams:
  - Grpc: { Etcd: { Key: orders }, BalancerName: consistent_hash }
  - Http: { Target: "localhost:8001" }
  # The name of an upstream has an effect only if no file declares its server.
  - { Name: search, Grpc: { Endpoints: ["localhost:9002"] } }
---
Name: shop
Port: 8001
MaxConns: 20000
OrderRpc: { Etcd: { Key: orders }, BalancerName: consistent_hash }
---
Name: order.rpc
ListenOn: 0.0.0.0:9001
Etcd: { Key: orders }
BizRedis: { Host: "sessions:6379" }
---
# The port of the gateway has an effect only if a caller names it.
Name: edge
Port: 8080
Upstreams: [{ Http: { Target: "localhost:8000" } }]
