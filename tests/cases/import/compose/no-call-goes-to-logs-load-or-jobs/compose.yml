services:
  web: {image: a, depends_on: [log, mail-worker, rabbitmq, stock]}
  log: {image: acme/log}
  load: {build: ., environment: {HOST: 'http://web'}}
  mail-worker: {image: a, depends_on: [rabbitmq]}
  cron: {image: a, depends_on: [stock]}
  rabbitmq: {image: rabbitmq}
  stock: {image: a}
  other: {image: a}
