---
{apiVersion: v1, kind: Deployment, metadata: {name: stock-v1}, spec: {template: {metadata: {labels: {app: stock, version: v1}}, spec: {containers: [{image: a}]}}}}
---
{apiVersion: v1, kind: Deployment, metadata: {name: stock-v2}, spec: {template: {metadata: {labels: {app: stock, version: v2}}, spec: {containers: [{image: a}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: stock}, spec: {selector: {app: stock}}}
