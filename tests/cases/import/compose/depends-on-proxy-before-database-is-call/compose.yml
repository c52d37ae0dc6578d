services: {shop: {image: a, depends_on: [lb]}, lb: {image: haproxy}, postgres: {image: postgres}}
