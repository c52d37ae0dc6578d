---
{apiVersion: v1, kind: Deployment, metadata: {name: edge}, spec: {replicas: 2, template: {metadata: {labels: {app: edge}}, spec: {containers: [{name: it, image: kong, }]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: edge}, spec: {selector: {app: edge}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Ingress, metadata: {name: it}, spec: {ingressClassName: kong, defaultBackend: {service: {name: web}}}}
---
{apiVersion: v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 2, template: {metadata: {labels: {app: web}}, spec: {containers: [{name: it, image: a, }]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}
