---
{apiVersion: v1, kind: Deployment, metadata: {name: job-board}, spec: {replicas: 2, template: {metadata: {labels: {app: job-board}}, spec: {containers: [{name: it, image: a, args: ['http://orders']}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: job-board}, spec: {selector: {app: job-board}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Deployment, metadata: {name: orders}, spec: {replicas: 2, template: {metadata: {labels: {app: orders}}, spec: {containers: [{name: it, image: a, }]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: orders}, spec: {selector: {app: orders}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Ingress, metadata: {name: job-board-x, annotations: {}}, spec: {ingressClassName: nginx, rules: [{host: x, http: {paths: [{path: /, backend: {service: {name: job-board}}}]}}]}}
