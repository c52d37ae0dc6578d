services:
- name: a
  isEntrypoint: true
  script:
  - sleep: 10ms
  - call: b
  - call: b
- name: b
  errorRate: 5%
  script:
  - sleep: 300ms
