services:
  shop: {image: a, ports: ['80:80'], depends_on: [redis, tasks]}
  redis: {image: redis}
  tasks: {image: a, command: celery -A shop worker, depends_on: [redis]}
  indexer: {image: a, depends_on: [redis]}
  admin: {image: a, expose: [80], command: gunicorn --workers 4}
