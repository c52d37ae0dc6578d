defaults: {numReplicas: 2, errorRate: 0.1%}
services:
- name: a
- name: b
  numReplicas: 3
  script:
  - sleep: 1m1.5s
  - - call: a
    - call: {service: a, probability: 20}
  - sleep: 10ms
  - call: a
