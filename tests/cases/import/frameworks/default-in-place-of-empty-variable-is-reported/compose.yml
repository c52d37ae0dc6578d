services: {shop: {image: a, environment: {THREADS: ''}}}
