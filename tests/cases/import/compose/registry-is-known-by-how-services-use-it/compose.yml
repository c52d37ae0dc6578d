services:
  shop: &client {image: a, environment: ['REGISTRY_URL=http://atlas']}
  cart: *client
  stock: *client
  atlas: {image: a}
