services: {it: {image: nginx, volumes: [./x:/etc/nginx]}, a: {image: redis}, b: {image: redis}}
