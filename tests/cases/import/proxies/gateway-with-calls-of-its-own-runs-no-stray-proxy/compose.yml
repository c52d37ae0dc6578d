services: {api-gateway: {image: a/b, environment: {ORDER_URL: 'http://order'}}, order: {image: a/c}}
