services:
  web:
    image: a
    user: me
    scale: $MANY
    cpus: half
    mem_limit: 1g
