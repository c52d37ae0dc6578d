services:
  shop: {image: acme/shop}
  atlas: {image: acme/atlas}
