services:
  shop: &client {image: a, depends_on: [admin, admin-server, registry, gift-registry]}
  cart: *client
  stock: *client
  admin: {image: a}
  admin-server: {image: a}
  registry: {image: a}
  gift-registry: {image: a}
