services: {shop: {image: a, volumes: ['./prod.yaml:/etc/shop.yaml']}}
