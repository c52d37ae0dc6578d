services: {nginx: {build: ./nginx}, a: {image: a}, b: {image: a}}
