---
{apiVersion: v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 2, template: {metadata: {labels: {app: web}}, spec: {containers: [{name: it, image: a, args: ['kafka:9092']}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Deployment, metadata: {name: worker}, spec: {replicas: 2, template: {metadata: {labels: {app: worker}}, spec: {containers: [{name: it, image: a, args: ['kafka:9092']}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: worker}, spec: {selector: {app: worker}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Deployment, metadata: {name: kafka}, spec: {replicas: 2, template: {metadata: {labels: {app: kafka}}, spec: {containers: [{name: it, image: a, }]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: kafka}, spec: {selector: {app: kafka}, ports: [{port: 80}]}}
