spring.cloud.gateway.mvc.routes: [{id: a, uri: 'http://a', metadata: {response-timeout: 200}}]
