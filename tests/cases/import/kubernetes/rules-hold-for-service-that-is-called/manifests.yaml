---
{apiVersion: v1, kind: Deployment, metadata: {name: a}, spec: {replicas: 2, template: {metadata: {labels: {app: a}}, spec: {containers: [{name: it, image: a, args: ['http://other']}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: a}, spec: {selector: {app: a}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Deployment, metadata: {name: b}, spec: {replicas: 2, template: {metadata: {labels: {app: b}}, spec: {containers: [{name: it, image: a, }]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: b}, spec: {selector: {app: b}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: other}, spec: {selector: {app: b}}}
---
{apiVersion: v1, kind: DestinationRule, metadata: {name: it}, spec: {host: b, trafficPolicy: {connectionPool: {http: {http2MaxRequests: 8}}}}}
---
{apiVersion: v1, kind: VirtualService, metadata: {name: it}, spec: {hosts: [b], http: [{retries: {attempts: 0}, route: [{destination: {host: b}}]}]}}
