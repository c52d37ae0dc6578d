services: {shop: {image: a, volumes: ['./deploy/application-prod.yml:/application-eu.yml']}}
