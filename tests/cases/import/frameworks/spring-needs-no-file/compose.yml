services:
  shop:
    image: shop
