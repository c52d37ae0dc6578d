---
{apiVersion: v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 2, template: {metadata: {labels: {app: web}}, spec: {containers: [{name: it, image: a, args: ['amqp://rabbitmq']}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Deployment, metadata: {name: rabbitmq}, spec: {replicas: 2, template: {metadata: {labels: {app: rabbitmq}}, spec: {containers: [{name: it, image: a, }]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: rabbitmq}, spec: {selector: {app: rabbitmq}, ports: [{name: amqp, port: 80}]}}
---
{apiVersion: v1, kind: DestinationRule, metadata: {name: it}, spec: {host: rabbitmq}}
