---
{apiVersion: v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 2, template: {metadata: {labels: {app: web}}, spec: {containers: [{name: it, image: a, args: ['jdbc:postgresql://main:5432,standby:5432/x']}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Deployment, metadata: {name: main}, spec: {replicas: 2, template: {metadata: {labels: {app: main}}, spec: {containers: [{name: it, image: postgres, }]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: main}, spec: {selector: {app: main}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Deployment, metadata: {name: standby}, spec: {replicas: 2, template: {metadata: {labels: {app: standby}}, spec: {containers: [{name: it, image: postgres, }]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: standby}, spec: {selector: {app: standby}, ports: [{port: 80}]}}
