services: {api: {image: a}, edge: {image: nginx}}
