Name: shop
Port: 80
Redis: {Host: cache}
