services: {edge: {image: haproxy, environment: {}}}
