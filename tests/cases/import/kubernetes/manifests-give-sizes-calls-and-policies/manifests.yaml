# A small shop in a mesh.
apiVersion: v1
kind: List
items:
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: shop, namespace: shop }
    spec:
      replicas: 3
      template:
        metadata: { labels: { app: shop } }
        spec:
          containers:
            - name: shop
              image: acme/shop
              envFrom: [{ configMapRef: { name: shop } }]
              env:
                - { name: DOMAIN, value: shop.svc.cluster.local }
                - { name: STOCK, value: "http://stock.$(DOMAIN)" }
              resources: { requests: { cpu: 250m }, limits: { cpu: 500m } }
              readinessProbe: { httpGet: { path: /, port: 80 }, periodSeconds: 5, failureThreshold: 2 }
  - apiVersion: v1
    kind: Pod
    metadata: { name: shop-5d9c-x2k, namespace: shop, ownerReferences: [{ kind: ReplicaSet, name: shop-5d9c }] }
    spec: { containers: [{ name: shop, image: acme/shop }] }
  - apiVersion: v1
    kind: ConfigMap
    metadata: { name: shop, namespace: shop }
    data: { REVIEWS_ADDR: "reviews:9080", COLOUR: stock }
  - apiVersion: autoscaling/v2
    kind: HorizontalPodAutoscaler
    metadata: { name: shop, namespace: shop }
    spec:
      scaleTargetRef: { kind: Deployment, name: shop }
      minReplicas: 2
      maxReplicas: 8
      metrics: [{ type: Resource, resource: { name: cpu, target: { type: Utilization, averageUtilization: 80 } } }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: stock-api }
spec:
  replicas: 2
  template:
    metadata: { labels: { app: stock } }
    spec:
      containers:
        - name: api
          image: acme/stock
          env: [{ name: DATABASE_URL, valueFrom: { secretKeyRef: { name: stock, key: url } } }]
          livenessProbe: { tcpSocket: { port: 80 } }
---
apiVersion: v1
kind: Secret
metadata: { name: stock }
stringData: { url: "postgres://shop:example@db-0.db/stock" }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: db }
spec:
  template:
    metadata: { labels: { app: db } }
    spec: { containers: [{ name: db, image: "postgres:17" }] }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: reviews-v1 }
spec:
  replicas: 2
  template:
    metadata: { labels: { app: reviews, version: v1 } }
    spec: { containers: [{ name: reviews, image: "acme/reviews:1" }] }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: reviews-v2 }
spec:
  template:
    metadata: { labels: { app: reviews, version: v2 } }
    spec: { containers: [{ name: reviews, image: "acme/reviews:2" }] }
---
apiVersion: batch/v1
kind: CronJob
metadata: { name: report }
---
apiVersion: v1
kind: Service
metadata: { name: stock }
spec: { selector: { app: stock } }
---
apiVersion: v1
kind: Service
metadata: { name: reviews }
spec: { selector: { app: reviews } }
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: { name: stock }
spec:
  hosts: [stock]
  http:
    - route: [{ destination: { host: stock } }]
      timeout: 2s
      retries: { attempts: 3, perTryTimeout: 0.5s, retryOn: "connect-failure,503" }
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata: { name: stock }
spec:
  host: stock.shop.svc.cluster.local
  trafficPolicy:
    loadBalancer: { simple: ROUND_ROBIN }
    connectionPool: { http: { http2MaxRequests: 100 } }
    outlierDetection: { consecutive5xxErrors: 7, interval: 5s, baseEjectionTime: 1m, maxEjectionPercent: 50 }
