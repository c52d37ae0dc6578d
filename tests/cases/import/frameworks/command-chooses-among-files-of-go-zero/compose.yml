services: {shop: {image: a, command: -f etc/b.yaml}}
