---
{apiVersion: v1, kind: Deployment, metadata: {name: a}, spec: {replicas: 2, template: {metadata: {labels: {app: a}}, spec: {containers: [{name: it, image: a, }]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: a}, spec: {selector: {app: a}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Pod, metadata: {name: a-1-x, ownerReferences: [{kind: ReplicaSet, name: a-1}]}, status: {phase: Running}, spec: {containers: [{name: it, resources: {limits: {cpu: 200m}}}, {name: linkerd-proxy}]}}
