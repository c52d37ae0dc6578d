---
{apiVersion: v1, kind: Deployment, metadata: {name: it}, spec: {replicas: 2, template: {metadata: {labels: {app: it}}, spec: {volumes: [{name: empty, emptyDir: {}}, {name: v, configMap: {name: c, items: []}}], containers: [{name: it, image: a, volumeMounts: [{name: v, subPath: b.yml}]}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: it}, spec: {selector: {app: it}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Deployment, metadata: {name: a}, spec: {replicas: 2, template: {metadata: {labels: {app: a}}, spec: {containers: [{name: it, image: a, }]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: a}, spec: {selector: {app: a}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Deployment, metadata: {name: b}, spec: {replicas: 2, template: {metadata: {labels: {app: b}}, spec: {containers: [{name: it, image: a, }]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: b}, spec: {selector: {app: b}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: c}, data: {a.yml: 'url: http://a', b.yml: 'url: http://b'}}
