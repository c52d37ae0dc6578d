---
{apiVersion: v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 2, template: {metadata: {labels: {app: web}}, spec: {initContainers: [{command: [sleep, '60']}], containers: [{name: it, image: a, lifecycle: {preStop: {exec: {command: [sh, -c, 'sleep 15; nginx -s quit; while pgrep a; do sleep 1; done']}}}, readinessProbe: {initialDelaySeconds: 5}}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}
