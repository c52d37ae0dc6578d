---
{apiVersion: serving.knative.dev/v1, kind: Service, metadata: {name: web}, spec: {template: {metadata: {annotations: {autoscaling.knative.dev/target: '10'}}, spec: {containers: [{image: a}]}}}}
