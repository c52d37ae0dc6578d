---
{apiVersion: v1, kind: Deployment, metadata: {name: cart}, spec: {replicas: 2, template: {metadata: {labels: {app: cart}}, spec: {containers: [{name: it, image: a, }]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: cart}, spec: {selector: {app: cart}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Deployment, metadata: {name: cart-v2}, spec: {replicas: 4, template: {metadata: {labels: {app: cart-v2}}, spec: {containers: [{name: it, image: a, }]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: cart-v2}, spec: {selector: {app: cart-v2}, ports: [{port: 80}]}}
