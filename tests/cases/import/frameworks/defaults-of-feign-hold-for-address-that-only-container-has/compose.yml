services: {shop: {image: a/shop, environment: {PAY_URL: 'http://pay', DB_HOST: db}}, pay: {image: a/pay}, db: {image: postgres}}
