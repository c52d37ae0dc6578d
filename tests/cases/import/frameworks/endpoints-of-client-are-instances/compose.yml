services: {api: {build: ./api}, user1: {build: ./user}, user2: {build: ./user}}
