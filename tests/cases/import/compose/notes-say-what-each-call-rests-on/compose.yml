services: { web: {environment: [CART_HOST=cart]}, cart: {links: [db]}, cart-redis: {image: redis}, db: {image: mysql} }
