---
{apiVersion: v1, kind: HorizontalPodAutoscaler, metadata: {name: it}, spec: {scaleTargetRef: {name: web}, maxReplicas: 2}}
