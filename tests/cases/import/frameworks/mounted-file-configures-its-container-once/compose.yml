services:
  a: {image: a, volumes: ['./my.yml:/application.yml']}
  b: {image: b}
