# Each workload learns the address of `stock` in another way.
apiVersion: apps/v1
kind: $WORKLOAD
metadata: { name: shop }
spec:
  selector: { matchLabels: { app: shop } }
  template:
    metadata: { labels: { app: shop } }
    spec:
      containers:
        - name: shop
          image: shop
          env: [{ name: STOCK_HOST, value: stock }]
---
apiVersion: apps/v1
kind: $WORKLOAD
metadata: { name: cart }
spec:
  selector: { matchLabels: { app: cart } }
  template:
    metadata: { labels: { app: cart } }
    spec:
      containers:
        - name: cart
          image: cart
          command: ["cart --url=http://stock"]
---
apiVersion: apps/v1
kind: $WORKLOAD
metadata: { name: search }
spec:
  selector: { matchLabels: { app: search } }
  template:
    metadata: { labels: { app: search } }
    spec:
      containers:
        - name: search
          image: search
          env: [{ name: URL, valueFrom: { configMapKeyRef: { name: stock, key: STOCK_URL } } }]
---
apiVersion: apps/v1
kind: $WORKLOAD
metadata: { name: orders }
spec:
  selector: { matchLabels: { app: orders } }
  template:
    metadata: { labels: { app: orders } }
    spec:
      containers:
        - name: orders
          image: orders
          env: [{ name: URL, valueFrom: { secretKeyRef: { name: stock, key: STOCK_URL } } }]
---
apiVersion: v1
kind: ConfigMap
metadata: { name: stock }
data: { STOCK_URL: "http://stock" }
---
apiVersion: v1
kind: Secret
metadata: { name: stock }
stringData: { STOCK_URL: "http://stock" }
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
