services: {shop: {image: a, environment: ['ONE=http://pay']}, mongo1: {image: mongo}, mongo2: {image: mongo}, pay: {image: a, ports: ['8082:80']}}
