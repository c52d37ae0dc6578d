services: {shop: {image: a}, events: {image: redpandadata/redpanda, ports: ['19092:19092']}}
