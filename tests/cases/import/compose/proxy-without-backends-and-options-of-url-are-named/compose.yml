services:
  api: {image: a/api, ports: ['80'], environment: {DB: 'postgres://db/x?connect_timeout=3'}}
  db: {image: postgres}
  lb: {image: haproxy, depends_on: [api]}
  docs: {image: nginx}
