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
---
{apiVersion: v1, kind: Deployment, metadata: {name: canary}, spec: {replicas: 2, template: {metadata: {labels: {version: new, app: stock}}, spec: {containers: [{name: it, image: a, }]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: canary}, spec: {selector: {app: canary}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: DestinationRule, metadata: {name: it}, spec: {host: stock, trafficPolicy: {connectionPool: {http: {http2MaxRequests: 100}}}, subsets: [{name: new, labels: {version: new}, trafficPolicy: {connectionPool: {http: {http2MaxRequests: 7}}}}]}}
---
{apiVersion: v1, kind: VirtualService, metadata: {name: stock}, spec: {hosts: [stock], http: [{route: [{destination: {host: stock, subset: new}}]}]}}
