services:
  shop-app: {image: a, depends_on: [config], environment: {SPRING_PROFILES_ACTIVE: eu, THREADS: 30}}
  config: {image: b}
