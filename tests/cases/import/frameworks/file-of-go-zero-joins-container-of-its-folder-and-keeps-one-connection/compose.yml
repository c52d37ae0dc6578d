services: {api: {build: ./api}, user: {build: ./user/rpc, scale: 3}}
