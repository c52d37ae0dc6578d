services: {edge: {image: traefik, command: [--providers.docker.exposedByDefault=true]}, shop: {image: a, labels: [traefik.http.routers.a.rule=x]}}
