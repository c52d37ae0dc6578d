services:
  shop: {image: a, ports: [80], depends_on: [stock], environment: [CARTS_HOST=carts, BROKER=kafka]}
  carts: {image: a, depends_on: [shop]}
  carts-db: {image: mongo}
  stock: {image: a}
  kafka: {image: kafka}
  mailer: {image: a, environment: [BROKER=kafka]}
