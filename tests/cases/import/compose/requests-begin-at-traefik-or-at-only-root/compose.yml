services: { shop: {image: traefik}, cart: {expose: [80], labels: [traefik.enable=true]} }
