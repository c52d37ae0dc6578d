services: {lb: {image: nginx}, app1: {image: a}, app2: {image: b}}
