services: {edge: {image: nginx}, shop: {image: a, scale: 3}}
