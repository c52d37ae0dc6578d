---
{apiVersion: v1, kind: Deployment, metadata: {name: old}, spec: {replicas: 2, template: {metadata: {labels: {app: old}}, spec: {containers: [{name: it, image: a, }]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: old}, spec: {selector: {app: old}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Deployment, metadata: {name: new}, spec: {replicas: 2, template: {metadata: {labels: {app: new}}, spec: {containers: [{name: it, image: a, }]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: new}, spec: {selector: {app: new}, ports: [{port: 80}]}}
