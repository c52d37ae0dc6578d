# A ServiceProfile of Linkerd retries the calls of a Service, and splits them.
apiVersion: linkerd.io/v1alpha2
kind: ServiceProfile
metadata: { name: stock.default.svc.cluster.local, namespace: default }
spec:
  routes: [{ name: all, condition: { pathRegex: .* }, isRetryable: true, timeout: 2s }]
  retryBudget: { retryRatio: 0.3, minRetriesPerSecond: 5, ttl: 10s }
  dstOverrides:
    - { authority: stock.default.svc.cluster.local, weight: 9 }
    - { authority: canary.default.svc.cluster.local, weight: 1 }
---
apiVersion: v1
kind: Pod
metadata: { name: shop, labels: { app: shop }, annotations: { linkerd.io/inject: enabled } }
spec: { containers: [{ name: shop, image: shop, args: ["--url=http://stock"] }] }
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
metadata: { name: canary, labels: { app: canary } }
spec: { containers: [{ name: canary, image: canary }] }
---
apiVersion: v1
kind: Service
metadata: { name: canary }
spec: { selector: { app: canary }, ports: [{ port: 80 }] }
