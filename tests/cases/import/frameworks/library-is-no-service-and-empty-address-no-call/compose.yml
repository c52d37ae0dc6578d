services: {shop: {build: ./shop}, stock: {image: a}}
