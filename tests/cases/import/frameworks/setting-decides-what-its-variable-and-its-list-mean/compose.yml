services: {shop: {image: a/shop, environment: {}}, kafka1: {image: kafka}, kafka2: {image: kafka}}
