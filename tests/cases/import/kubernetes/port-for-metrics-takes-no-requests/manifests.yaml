---
{apiVersion: v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 2, template: {metadata: {labels: {app: web}}, spec: {containers: [{name: it, image: a, args: ['kafka:9092']}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Deployment, metadata: {name: kafka}, spec: {replicas: 2, template: {metadata: {labels: {app: kafka}}, spec: {containers: [{name: it, image: a, }]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: kafka}, spec: {selector: {app: kafka}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Deployment, metadata: {name: mailer}, spec: {replicas: 2, template: {metadata: {labels: {app: mailer}}, spec: {containers: [{name: it, image: a, args: ['kafka:9092']}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: mailer}, spec: {selector: {app: mailer}, ports: [{name: metrics, port: 80}]}}
