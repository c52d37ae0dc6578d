services: {edge: {image: nginx, volumes: ['./a.conf:/etc/nginx/a.conf', './proxy_params:/etc/nginx/proxy_params']}}
