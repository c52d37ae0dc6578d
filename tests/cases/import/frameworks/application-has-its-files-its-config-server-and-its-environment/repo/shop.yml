server.port: 81
supplier.url: http://localhost:82
