services: { shop: {image: a, links: [cart]}, cart: {expose: [80], labels: [traefik.enable=true]} }
