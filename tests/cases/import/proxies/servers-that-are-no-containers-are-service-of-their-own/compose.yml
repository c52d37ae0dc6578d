services: {lb: {image: nginx}, api: {image: a}}
