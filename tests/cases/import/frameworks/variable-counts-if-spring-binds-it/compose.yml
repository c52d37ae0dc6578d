services: {shop: {image: a, environment: [SPRING_DATASOURCE_HIKARI_MAXIMUM_POOL_SIZE=66, THREADS=4]}}
