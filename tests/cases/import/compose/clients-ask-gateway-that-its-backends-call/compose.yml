services:
  orders: {image: a, environment: {URL: 'http://gateway'}}
  mail: {image: a}
  gateway: {image: a, environment: {URL: 'http://orders'}}
