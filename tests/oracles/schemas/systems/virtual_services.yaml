# A VirtualService for each protocol.
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: { name: stock }
spec:
  hosts: [stock]
  gateways: [mesh]
  http:
    - route: [{ destination: { host: stock }, weight: 90 }, { destination: { host: canary }, weight: 10 }]
      retries: { attempts: 2, retryOn: 5xx }
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: { name: cart }
spec:
  hosts: [cart]
  tcp:
    - route: [{ destination: { host: cart }, weight: 90 }, { destination: { host: canary }, weight: 10 }]
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: { name: orders }
spec:
  hosts: [orders]
  tls:
    - route: [{ destination: { host: orders }, weight: 90 }, { destination: { host: canary }, weight: 10 }]
---
apiVersion: v1
kind: Pod
metadata: { name: shop, labels: { app: shop } }
spec: { containers: [{ name: shop, image: shop, args: ["http://stock", "http://cart", "http://orders"] }] }
---
apiVersion: v1
kind: Pod
metadata: { name: stock, labels: { app: stock } }
spec: { containers: [{ name: stock, image: stock }] }
---
apiVersion: v1
kind: Service
metadata: { name: stock }
spec: { selector: { app: stock }, ports: [{ port: 80 }] }
---
apiVersion: v1
kind: Pod
metadata: { name: cart, labels: { app: cart } }
spec: { containers: [{ name: cart, image: cart }] }
---
apiVersion: v1
kind: Service
metadata: { name: cart }
spec: { selector: { app: cart }, ports: [{ port: 80 }] }
---
apiVersion: v1
kind: Pod
metadata: { name: orders, labels: { app: orders } }
spec: { containers: [{ name: orders, image: orders }] }
---
apiVersion: v1
kind: Service
metadata: { name: orders }
spec: { selector: { app: orders }, ports: [{ port: 80 }] }
---
apiVersion: v1
kind: Pod
metadata: { name: canary, labels: { app: canary } }
spec: { containers: [{ name: canary, image: canary }] }
---
apiVersion: v1
kind: Service
metadata: { name: canary }
spec: { selector: { app: canary }, ports: [{ port: 80 }] }
