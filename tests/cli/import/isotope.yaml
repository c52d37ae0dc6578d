apiVersion: v1alpha1
kind: MockServiceGraph
defaults:
  numReplicas: 2
  errorRate: 0.1%
services:
- name: entry
  isEntrypoint: true
  numReplicas: 1
  script:
  - sleep: 2ms
  - - call: left
    - call:
        service: right
        probability: 25
  - call: store
- name: left
  script:
  - call: store
- name: right
- name: store
  errorRate: 0
  script:
  - sleep: 500us
