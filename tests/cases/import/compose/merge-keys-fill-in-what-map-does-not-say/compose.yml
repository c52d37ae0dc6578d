x-x: &x {image: redis, scale: 2}
x-y: &y
  depends_on: [b]
  image: mongo
services:
  b: {image: mongo}
  z:
    <<: [*x, *y]
    scale: 3
