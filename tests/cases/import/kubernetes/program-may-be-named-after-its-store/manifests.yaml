---
{apiVersion: v1, kind: Deployment, metadata: {name: orders}, spec: {replicas: 2, template: {metadata: {labels: {app: orders}}, spec: {containers: [{name: it, image: a/springboot-mysql, env: [{name: DB_URL, value: 'mysql://main/x'}]}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: orders}, spec: {selector: {app: orders}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Deployment, metadata: {name: main}, spec: {replicas: 2, template: {metadata: {labels: {app: main}}, spec: {containers: [{name: it, image: mysql, }]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: main}, spec: {selector: {app: main}, ports: [{port: 80}]}}
