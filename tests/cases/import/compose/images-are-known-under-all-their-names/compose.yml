services:
  db: {image: 'localhost:5000/bitnami/postgresql:15'}
  cache: {image: redis}
  metrics: {image: 'oliver006/redis_exporter:v1'}
  api-gateway: {build: ., links: [shop]}
  redis: {build: .}
  shop: {image: 'acme/shop:redis-1'}
