services:
  kafka: {image: a, scale: 2}
  kafka-1: {image: a}
  zoo-1: {image: a}
  c1: {image: a}
