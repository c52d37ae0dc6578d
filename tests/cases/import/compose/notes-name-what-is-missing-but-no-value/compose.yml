services: { shop: {environment: ['PAY_URL=https://secret.example.com', 'TAX_URL=http://$TAX:80']}, cart: {image: a}, stock: {image: a} }
