services: {one: {build: ./shop, image: it}, two: {image: it}}
