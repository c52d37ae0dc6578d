services: {edge: {image: haproxy}, api: {image: a}}
