services: {shop: {image: a, environment: ['SPRING_CLOUD_GATEWAY_ROUTES_0_URI=http://new']}}
