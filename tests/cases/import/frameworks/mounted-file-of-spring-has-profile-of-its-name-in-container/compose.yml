services: {shop: {image: a, volumes: ['./deploy/application-prod.yml:/config/application.yml']}}
