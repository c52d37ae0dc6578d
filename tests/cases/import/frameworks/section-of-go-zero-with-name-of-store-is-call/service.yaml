Name: shop
Port: 80
Rabbitmq: {Host: 127.0.0.1}
Es: {Addresses: ['http://search:9200']}
