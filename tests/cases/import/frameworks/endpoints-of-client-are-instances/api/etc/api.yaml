Name: api
Port: 1
UserRpc: {Endpoints: ['user1:2', 'user2:2']}
