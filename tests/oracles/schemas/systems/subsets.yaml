# The policy of a subset, and that of a subset's port.
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata: { name: stock }
spec:
  host: stock
  subsets:
    - name: all
      labels: { app: stock }
      trafficPolicy:
        connectionPool: { tcp: { maxConnections: 10 } }
        outlierDetection: { consecutive5xxErrors: 7 }
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: { name: stock }
spec: { hosts: [stock], http: [{ route: [{ destination: { host: stock, subset: all } }] }] }
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata: { name: cart }
spec:
  host: cart
  subsets:
    - name: all
      labels: { app: cart }
      trafficPolicy:
        portLevelSettings:
          - port: { number: 80 }
            connectionPool: { tcp: { maxConnections: 10 } }
            outlierDetection: { consecutive5xxErrors: 7 }
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: { name: cart }
spec: { hosts: [cart], http: [{ route: [{ destination: { host: cart, subset: all } }] }] }
---
apiVersion: v1
kind: Pod
metadata: { name: shop, labels: { app: shop } }
spec: { containers: [{ name: shop, image: shop, args: ["http://stock", "http://cart"] }] }
---
apiVersion: v1
kind: Pod
metadata: { name: stock, labels: { app: stock } }
spec: { containers: [{ name: stock, image: stock }] }
---
apiVersion: v1
kind: Service
metadata: { name: stock }
spec: { selector: { app: stock }, ports: [{ name: http, port: 80 }] }
---
apiVersion: v1
kind: Pod
metadata: { name: cart, labels: { app: cart } }
spec: { containers: [{ name: cart, image: cart }] }
---
apiVersion: v1
kind: Service
metadata: { name: cart }
spec: { selector: { app: cart }, ports: [{ name: http, port: 80 }] }
