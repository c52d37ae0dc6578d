apiVersion: apps/v1
kind: Deployment
metadata: {name: shop}
spec:
  replicas: 3
  strategy: {type: Recreate}
  template:
    spec:
      restartPolicy: Always
      containers: [{name: shop, image: acme/shop}]
