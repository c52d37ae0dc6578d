services: {shop: {image: a, environment: ['EUREKA_SERVER_ADDRESS=http://eureka']}, db: {image: mysql}}
