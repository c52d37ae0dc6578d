services: {shop: {image: a, env_file: [a.env, b.env]}, one: {image: a}, two: {image: a}}
