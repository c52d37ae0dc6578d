services: {service-envoy: {build: ., depends_on: [a]}, a: {image: i, scale: 4}, b: {image: i}}
