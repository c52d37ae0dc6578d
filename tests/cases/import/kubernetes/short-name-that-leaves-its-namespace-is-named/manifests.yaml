---
{apiVersion: v1, kind: Deployment, metadata: {namespace: a, name: web}, spec: {replicas: 2, template: {metadata: {labels: {app: web}}, spec: {containers: [{name: it, image: a, args: ['http://stock']}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {namespace: a, name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Deployment, metadata: {namespace: b, name: stock}, spec: {replicas: 2, template: {metadata: {labels: {app: stock}}, spec: {containers: [{name: it, image: a, }]}}}}
---
{apiVersion: v1, kind: Service, metadata: {namespace: b, name: stock}, spec: {selector: {app: stock}, ports: [{port: 80}]}}
