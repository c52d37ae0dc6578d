services: {edge: {image: nginx, ports: [80]}, web-blue: {image: a}, web-green: {image: b}}
