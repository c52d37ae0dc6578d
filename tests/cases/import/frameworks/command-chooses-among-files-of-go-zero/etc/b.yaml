Name: shop
Port: 80
Redis: {Host: 'b:6379'}
