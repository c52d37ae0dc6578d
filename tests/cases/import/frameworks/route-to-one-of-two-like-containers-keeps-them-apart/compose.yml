services: {shop1: {build: shop}, shop2: {build: shop}, lb: {image: nginx}}
