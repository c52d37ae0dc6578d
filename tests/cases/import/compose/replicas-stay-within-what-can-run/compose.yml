services:
  web: {image: a, scale: 999999999, depends_on: [off]}
  off: {image: a, scale: 0}
