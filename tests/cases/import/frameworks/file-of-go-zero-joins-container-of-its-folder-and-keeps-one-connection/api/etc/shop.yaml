Name: shop-api
Port: 80
UserRpc: {Endpoints: ['user:81']}
