Name: shop
Port: 80
Timeout: 500
