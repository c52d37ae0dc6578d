services: {shop: {image: a, environment: {HOST: new}}}
