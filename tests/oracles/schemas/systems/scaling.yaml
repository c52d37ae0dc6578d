# One autoscaler measures pods, and the other a container.
apiVersion: apps/v1
kind: Deployment
metadata: { name: shop }
spec:
  selector: { matchLabels: { app: shop } }
  template:
    metadata: { labels: { app: shop } }
    spec:
      containers:
        - name: shop
          image: shop
          resources: { requests: { cpu: 500m }, limits: { cpu: 1 } }
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: { name: shop }
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: shop }
  maxReplicas: 50
  metrics:
    - type: Resource
      resource: { name: cpu, target: { type: Utilization, averageUtilization: 60 } }
  behavior:
    scaleUp: { selectPolicy: Max, policies: [{ type: Pods, value: 2, periodSeconds: 30 }] }
    scaleDown: { selectPolicy: Max, policies: [{ type: Percent, value: 20, periodSeconds: 60 }] }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: stock }
spec:
  selector: { matchLabels: { app: stock } }
  template:
    metadata: { labels: { app: stock } }
    spec:
      containers:
        - name: stock
          image: stock
          resources: { requests: { cpu: 500m }, limits: { cpu: 1 } }
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: { name: stock }
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: stock }
  maxReplicas: 50
  metrics:
    - type: ContainerResource
      containerResource: { name: cpu, container: stock, target: { type: Utilization, averageUtilization: 60 } }
