Name: shop
Port: 80
Redis: {Host: 'a:6379'}
