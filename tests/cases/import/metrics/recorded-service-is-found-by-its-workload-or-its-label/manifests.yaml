---
{apiVersion: v1, kind: Deployment, metadata: {name: prod-cart}, spec: {replicas: 2, template: {metadata: {labels: {app: other}}, spec: {containers: [{name: it, image: a, }]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: prod-cart}, spec: {selector: {app: other}, ports: [{port: 80}]}}
