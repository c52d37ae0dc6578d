---
{apiVersion: v1, kind: Deployment, metadata: {name: orders-db}, spec: {replicas: 2, template: {metadata: {labels: {app: orders-db}}, spec: {containers: [{name: it, image: ghcr.io/zalando/spilo-16, env: [{name: DB_HOST, value: main}]}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: orders-db}, spec: {selector: {app: orders-db}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Deployment, metadata: {name: main}, spec: {replicas: 2, template: {metadata: {labels: {app: main}}, spec: {containers: [{name: it, image: mysql, }]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: main}, spec: {selector: {app: main}, ports: [{port: 80}]}}
