Name: shop
Port: 80
