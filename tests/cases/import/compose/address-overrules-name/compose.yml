services:
  shop: {image: a, command: 'http://logger http://payment-gateway http://users-db'}
  logger: {image: a}
  payment-gateway: {image: a}
  users-db: {image: a}
