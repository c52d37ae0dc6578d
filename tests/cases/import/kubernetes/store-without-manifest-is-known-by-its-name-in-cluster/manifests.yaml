---
{apiVersion: v1, kind: Deployment, metadata: {name: a, namespace: x}, spec: {replicas: 2, template: {metadata: {labels: {app: a}}, spec: {containers: [{name: it, image: a, args: ['redis://redis-main']}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: a, namespace: x}, spec: {selector: {app: a}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Deployment, metadata: {name: b, namespace: x}, spec: {replicas: 2, template: {metadata: {labels: {app: b}}, spec: {containers: [{name: it, image: a, args: ['redis://redis-main.x.svc.cluster.local']}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: b, namespace: x}, spec: {selector: {app: b}, ports: [{port: 80}]}}
