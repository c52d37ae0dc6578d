# Probes, hooks and limits. The test puts each kind of workload in the place of its variable.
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
          args: ["--url=http://stock"]
          resources: { limits: { cpu: 500m } }
          startupProbe: { tcpSocket: { port: 80 }, initialDelaySeconds: 20 }
          readinessProbe: { httpGet: { port: 80 } }
          lifecycle: { preStop: { exec: { command: [sleep, "5"] } } }
---
apiVersion: apps/v1
kind: $WORKLOAD
metadata: { name: stock }
spec:
  selector: { matchLabels: { app: stock } }
  template:
    metadata: { labels: { app: stock } }
    spec:
      containers:
        - name: stock
          image: stock
          livenessProbe: { httpGet: { port: 80 } }
          lifecycle: { preStop: { sleep: { seconds: 5 } } }
        # Only their names say which of the two containers answers requests.
        - { name: helper, image: helper, ports: [{ containerPort: 9000 }] }
---
apiVersion: v1
kind: Service
metadata: { name: stock }
spec: { selector: { app: stock }, ports: [{ port: 80 }] }
