services: {edge: {image: a, environment: ['SPRING_CLOUD_GATEWAY_ROUTES[0]_URI=http://stock', 'SPRING_CLOUD_GATEWAY_ROUTES[0]_FILTERS[0]=Retry=3']}, stock: {image: b}}
