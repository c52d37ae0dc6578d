services: {edge: {image: nginx}, shop: {image: a, ports: ['81:80'], networks: {n: {ipv4_address: 10.0.0.5}}}}
