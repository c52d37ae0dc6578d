services: {shop-1: {build: ./shop, ports: [80]}, shop-2: {build: ./shop, ports: [80]}, a: {image: mysql, ports: ['3307:3306']}, b: {image: mysql, ports: ['3308:3306']}}
