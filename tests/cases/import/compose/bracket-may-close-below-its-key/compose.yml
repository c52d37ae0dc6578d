services:
  a:
    image: x
    depends_on: [
      b,
    ]
  b: {
    image: mongo
  }
