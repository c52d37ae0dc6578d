apiVersion: apps/v1
kind: Deployment
metadata: {name: shop}
spec:
  replicas: 3
  paused: false
  template:
    spec:
      nodeName: one
      containers: [{name: shop, image: acme/shop}]
