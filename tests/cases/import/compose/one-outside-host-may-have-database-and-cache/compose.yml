services: { shop: {environment: [DB_HOST=box.example.com, 'CACHE=redis://box.example.com']} }
