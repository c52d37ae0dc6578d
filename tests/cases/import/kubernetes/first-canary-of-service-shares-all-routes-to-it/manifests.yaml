---
{apiVersion: v1, kind: Deployment, metadata: {name: a}, spec: {replicas: 2, template: {metadata: {labels: {app: a}}, spec: {containers: [{name: it, image: a, }]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: a}, spec: {selector: {app: a}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Deployment, metadata: {name: b}, spec: {replicas: 2, template: {metadata: {labels: {app: b}}, spec: {containers: [{name: it, image: a, }]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: b}, spec: {selector: {app: b}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Deployment, metadata: {name: c}, spec: {replicas: 2, template: {metadata: {labels: {app: c}}, spec: {containers: [{name: it, image: a, }]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: c}, spec: {selector: {app: c}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Ingress, metadata: {name: a-x, annotations: {}}, spec: {ingressClassName: nginx, rules: [{host: x, http: {paths: [{path: /, backend: {service: {name: a}}}]}}]}}
---
{apiVersion: v1, kind: Ingress, metadata: {name: a-y, annotations: {}}, spec: {ingressClassName: nginx, rules: [{host: y, http: {paths: [{path: /, backend: {service: {name: a}}}]}}]}}
---
{apiVersion: v1, kind: Ingress, metadata: {name: b-x, annotations: {nginx.ingress.kubernetes.io/canary: 'true', nginx.ingress.kubernetes.io/canary-weight: '30'}}, spec: {ingressClassName: nginx, rules: [{host: x, http: {paths: [{path: /, backend: {service: {name: b}}}]}}]}}
---
{apiVersion: v1, kind: Ingress, metadata: {name: c-y, annotations: {nginx.ingress.kubernetes.io/canary: 'true', nginx.ingress.kubernetes.io/canary-weight: '30'}}, spec: {ingressClassName: nginx, rules: [{host: y, http: {paths: [{path: /, backend: {service: {name: c}}}]}}]}}
