server.port: 82
