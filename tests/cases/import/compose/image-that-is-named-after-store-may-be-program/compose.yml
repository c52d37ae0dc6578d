services: { ingest: {image: acme/kafka-ingest, environment: ['AUTH_URL=http://auth']}, auth: {image: a} }
