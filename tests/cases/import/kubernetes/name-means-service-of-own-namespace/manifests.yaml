apiVersion: apps/v1
kind: Deployment
metadata: {name: stock, namespace: one}
spec: {template: {spec: {containers: [{image: a, args: ['--url=']}]}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: stock, namespace: two}
spec: {template: {spec: {containers: [{image: a, args: ['--url=']}]}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: near, namespace: two}
spec: {template: {spec: {containers: [{image: a, args: ['--url=http://stock']}]}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: far, namespace: two}
spec: {template: {spec: {containers: [{image: a, args: ['--url=http://stock.one:80']}]}}}
---
