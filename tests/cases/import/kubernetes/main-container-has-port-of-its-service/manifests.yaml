---
{apiVersion: v1, kind: Deployment, metadata: {name: api}, spec: {replicas: 2, template: {metadata: {labels: {app: api}}, spec: {containers: [{name: it, image: a, ports: [{containerPort: 9}], resources: {limits: {cpu: 50m}}}, {name: server, image: a, ports: [{containerPort: 80}], resources: {limits: {cpu: 2}}}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: api}, spec: {selector: {app: api}, ports: [{port: 80}]}}
