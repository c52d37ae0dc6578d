services:
  postgres: {image: a}
  orders: {image: a}
  db: {image: a}
  cache: {image: a}
  cart: {image: a}
  site: {image: a}
  s0x: {image: a, environment: {DB_HOST: postgres}}
  s1x: {image: a, environment: {ORDERS: 'http://orders:8080/api'}}
  s2x: {image: a, environment: {DATABASE_URL: 'postgres://postgres:secret@db/shop'}}
  s3x: {image: a, environment: {USER_SERVICE_ADDR: 'orders:80', DB_USER: db}}
  s4x: {image: a, environment: {STORE: 'Host=db;Username=cart;Database=orders'}}
  s5x: {image: a, environment: {DSN: 'cart:1234@tcp(db:3306)/orders'}}
  s6x: {image: a, environment: {CATALOG_URL: 'http://site', LOG_URL: 'http://cart'}}
  s7x: {image: a, command: [serve, --host, db, --name, cart]}
  s8x: {image: a, environment: {PAYMENT_URL: 'https://orders.example.com/v1'}}
  s9x: {image: a, environment: {CART: 'http://cart/healthz', HEARTBEAT_URL: 'http://site', WAIT_HOSTS: 'db:5432'}}
  s10x: {image: a, environment: {FRONTEND_URL: 'http://site', CART_PUBLIC_URL: 'http://cart'}}
  s11x: {image: a, command: '--tracing-url http://cart'}
  s12x: {image: a, command: '--redis=cache:6379 --name=db'}
  s13x: {image: a, environment: {POSTGRES_DB: orders, OTEL_SERVICE_NAME: cart, CORS_ORIGIN: 'http://site:80'}}
