# A small shop.
name: shop

x-service: &service
  restart: unless-stopped
  environment: &environment
    LOG_LEVEL: info

services:
  proxy:
    image: nginx:1.27
    ports: ["80:80"]
    depends_on: [web, api]
  web:
    <<: *service
    build: ./web
  api:
    <<: *service
    build: ./api
    deploy:
      replicas: ${API_REPLICAS:-3}
    command: [
      "serve", "--search=search:9200"
    ]
    environment:
      <<: *environment
      DB_HOST: db
      STOCK: http://stock:8080/v1
    depends_on:
      db: { condition: service_healthy }
      migrate: { condition: service_completed_successfully }
  stock:
    build: ./stock
    scale: 2
    links: ["db:database"]
    environment:
      - CACHE_URL=redis://cache:6379/0
      - POSTGRES_USER=api
  migrate:
    build: ./api
    command: migrate
    depends_on: [db]
  db:
    image: ${REGISTRY:-docker.io}/library/postgres:17
  cache:
    image: redis:8-alpine
  search:
    image: elasticsearch:9.1.0
  mail:
    image: acme/mail
    profiles: [mail]
  grafana:
    image: grafana/grafana
