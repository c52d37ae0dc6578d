---
{apiVersion: v1, kind: Deployment, metadata: {name: orders}, spec: {replicas: 2, template: {metadata: {labels: {app: orders}}, spec: {containers: [{name: it, image: a, }]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: orders}, spec: {selector: {app: orders}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Deployment, metadata: {name: canary}, spec: {replicas: 2, template: {metadata: {labels: {app: canary}}, spec: {containers: [{name: it, image: a, }]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: canary}, spec: {selector: {app: canary}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: VirtualService, metadata: {name: it}, spec: {hosts: [orders], http: [{route: [{destination: {host: orders}, weight: 95}, {destination: {host: canary}, weight: 5}]}]}}
