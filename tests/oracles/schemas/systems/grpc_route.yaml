# A route of the Gateway API splits the calls within a mesh.
apiVersion: gateway.networking.k8s.io/v1
kind: GRPCRoute
metadata: { name: stock, namespace: default }
spec:
  parentRefs: [{ group: "", kind: Service, name: stock }]
  rules:
    - backendRefs: [{ name: stock, namespace: default, port: 80, weight: 9 }, { name: stock, namespace: trial, port: 80, weight: 1 }]
---
apiVersion: v1
kind: Pod
metadata: { name: shop, labels: { app: shop } }
spec: { containers: [{ name: shop, image: shop, args: ["--url=http://stock"] }] }
---
apiVersion: v1
kind: Pod
metadata: { name: stock, namespace: default, labels: { app: stock } }
spec: { containers: [{ name: stock, image: stock }] }
---
apiVersion: v1
kind: Service
metadata: { name: stock, namespace: default }
spec: { selector: { app: stock }, ports: [{ port: 80 }] }
---
apiVersion: v1
kind: Pod
metadata: { name: canary, namespace: trial, labels: { app: canary } }
spec: { containers: [{ name: canary, image: canary }] }
---
apiVersion: v1
kind: Service
metadata: { name: stock, namespace: trial }
spec: { selector: { app: canary }, ports: [{ port: 80 }] }
