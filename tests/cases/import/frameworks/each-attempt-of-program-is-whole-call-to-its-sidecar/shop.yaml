---
{apiVersion: v1, kind: Deployment, metadata: {name: shop}, spec: {replicas: 2, template: {metadata: {labels: {app: shop}}, spec: {containers: [{name: it, image: a, }]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: shop}, spec: {selector: {app: shop}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Deployment, metadata: {name: stock}, spec: {replicas: 2, template: {metadata: {labels: {app: stock}}, spec: {containers: [{name: it, image: a, }]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: stock}, spec: {selector: {app: stock}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: VirtualService, metadata: {name: it}, spec: {hosts: [stock], http: [{route: [{destination: {host: stock}}], retries: {attempts: 0}}]}}
