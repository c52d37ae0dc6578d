---
{apiVersion: v1, kind: Deployment, metadata: {name: a}, spec: {replicas: 2, template: {metadata: {labels: {app: a}}, spec: {containers: [{name: it, image: a, args: ['http://device-registry']}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: a}, spec: {selector: {app: a}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Deployment, metadata: {name: b}, spec: {replicas: 2, template: {metadata: {labels: {app: b}}, spec: {containers: [{name: it, image: a, args: ['http://device-registry']}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: b}, spec: {selector: {app: b}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Deployment, metadata: {name: device-registry}, spec: {replicas: 2, template: {metadata: {labels: {app: device-registry}}, spec: {containers: [{name: it, image: a, args: ['postgres://db']}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: device-registry}, spec: {selector: {app: device-registry}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Deployment, metadata: {name: db}, spec: {replicas: 2, template: {metadata: {labels: {app: db}}, spec: {containers: [{name: it, image: a, }]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: db}, spec: {selector: {app: db}, ports: [{port: 80}]}}
