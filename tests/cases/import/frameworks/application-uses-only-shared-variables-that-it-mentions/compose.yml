services:
  shop-orders: {image: a, env_file: all}
  other: {image: a, env_file: all}
  db: {image: postgres}
  redis: {image: redis}
