services:
  shop: {image: acme/shop, ports: ["80:80"], depends_on: [db-test]}
  db-test: {image: postgres}
  smoke-test: {image: acme/smoke, depends_on: [shop]}
