---
{apiVersion: v1, kind: Deployment, metadata: {name: a}, spec: {replicas: 2, template: {metadata: {labels: {app: a}}, spec: {containers: [{name: it, image: a, args: ['postgres://127.0.0.1/shop']}, {name: sql, image: gcr.io/cloud-sql-proxy:2, args: ['--port=5432', 'p:eu:main']}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: a}, spec: {selector: {app: a}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Deployment, metadata: {name: b}, spec: {replicas: 2, template: {metadata: {labels: {app: b}}, spec: {containers: [{name: it, image: a, args: ['postgres://127.0.0.1/shop']}, {name: sql, image: gcr.io/cloud-sql-proxy:2, args: ['--port=5432', 'p:eu:main']}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: b}, spec: {selector: {app: b}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Deployment, metadata: {name: c}, spec: {replicas: 2, template: {metadata: {labels: {app: c}}, spec: {containers: [{name: it, image: a, args: ['postgres://127.0.0.1/shop']}, {name: sql, image: gcr.io/cloud-sql-proxy:2, args: ['--port=5432', 'p:eu:other']}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: c}, spec: {selector: {app: c}, ports: [{port: 80}]}}
