# configuration file for the shop, start it with:
#   docker compose up
services:
  shop: {image: acme/shop, ports: ["80:80"], depends_on: [db]}
  db: {image: postgres}
