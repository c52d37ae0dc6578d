Name: shop
Port: 80
Stock: {Target: 'dns:///stock:1', Timeout: 500}
