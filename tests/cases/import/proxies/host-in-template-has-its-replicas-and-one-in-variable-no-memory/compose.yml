services: {edge: {image: nginx, environment: {HOST: shop}}, shop: {image: a, scale: 3}}
