services: {shop: {image: a}, web: {image: a, ports: ['3000:80']}}
