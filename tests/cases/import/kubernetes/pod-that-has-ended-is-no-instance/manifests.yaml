---
{apiVersion: v1, kind: Pod, metadata: {name: web-Running, labels: {app: web}}, spec: {containers: [{image: a}]}, status: {phase: Running}}
---
{apiVersion: v1, kind: Pod, metadata: {name: web-Pending, labels: {app: web}}, spec: {containers: [{image: a}]}, status: {phase: Pending}}
---
{apiVersion: v1, kind: Pod, metadata: {name: web-Failed, labels: {app: web}}, spec: {containers: [{image: a}]}, status: {phase: Failed}}
---
{apiVersion: v1, kind: Pod, metadata: {name: web-Succeeded, labels: {app: web}}, spec: {containers: [{image: a}]}, status: {phase: Succeeded}}
---
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}}}
