services:
  web: {image: a, env_file: all.env}
  cart: {image: a, env_file: all.env}
  stock: {image: a, env_file: all.env}
  db: {image: postgres, env_file: all.env}
  edge: {image: nginx, volumes: ['./nginx.conf:/etc/nginx/nginx.conf']}
