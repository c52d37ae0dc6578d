services: {shop: {image: a, environment: [HOST=old]}, old: {image: a}, new: {image: a}}
