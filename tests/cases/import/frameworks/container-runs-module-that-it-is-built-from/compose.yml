services: {shop: {build: ./new}}
