services:
- name: a
  script:
  - call: b
