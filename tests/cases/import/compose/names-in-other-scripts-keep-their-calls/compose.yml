services:
  商店: {image: a, environment: {URL: 'http://库存:80'}}
  库存: {image: a}
