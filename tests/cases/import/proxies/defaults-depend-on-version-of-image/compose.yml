services:
  edge: {image: 'haproxy:3.3-alpine', volumes: ['./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg']}
