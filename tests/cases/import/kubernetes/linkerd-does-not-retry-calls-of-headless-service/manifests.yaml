---
{apiVersion: v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 2, template: {metadata: {labels: {app: web}}, spec: {containers: [{name: it, image: a, args: ['http://stock']}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Deployment, metadata: {name: stock}, spec: {replicas: 2, template: {metadata: {labels: {app: stock}}, spec: {containers: [{name: it, image: a, args: ['http://next']}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: stock}, spec: {selector: {app: stock}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Deployment, metadata: {name: next}, spec: {replicas: 2, template: {metadata: {labels: {app: next}}, spec: {containers: [{name: it, image: a, }]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: next}, spec: {selector: {app: next}, ports: [{port: 80}]}}
