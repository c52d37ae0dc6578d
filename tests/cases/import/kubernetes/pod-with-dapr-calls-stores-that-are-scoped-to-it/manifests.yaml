---
{apiVersion: v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 2, template: {metadata: {annotations: {dapr.io/enabled: 'true', dapr.io/app-id: it}, labels: {app: web}}, spec: {containers: [{name: it, image: a, }]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Component, metadata: {name: a}, spec: {type: state.redis, metadata: [{name: redisHost, value: 'a:6379'}]}, scopes: [it], x: {}}
---
{apiVersion: v1, kind: Component, metadata: {name: b}, spec: {type: state.redis, metadata: [{name: redisHost, value: 'b:6379'}]}, scopes: [other], x: {}}
