---
{apiVersion: v1, kind: Deployment, metadata: {name: a}, spec: {replicas: 2, template: {metadata: {labels: {app: a}}, spec: {containers: [{name: it, image: a, }]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: a}, spec: {selector: {app: a}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Deployment, metadata: {name: lb}, spec: {replicas: 2, template: {metadata: {labels: {app: lb}}, spec: {containers: [{name: it, image: a, args: ['--configmap=$(NS)/edge']}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: lb}, spec: {selector: {app: lb}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: edge}, data: {proxy-read-timeout: '5'}}
---
{apiVersion: v1, kind: Ingress, metadata: {name: a-x, annotations: {}}, spec: {ingressClassName: nginx, rules: [{host: x, http: {paths: [{path: /, backend: {service: {name: a}}}]}}]}}
