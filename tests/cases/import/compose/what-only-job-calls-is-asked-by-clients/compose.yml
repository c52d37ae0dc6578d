services:
  crawler-job: {image: a, depends_on: [shop]}
  shop: {image: a, ports: ['80:80']}
