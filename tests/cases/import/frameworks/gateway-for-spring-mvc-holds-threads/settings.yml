spring.application.name: edge
spring.cloud.gateway.mvc.routes: [{uri: 'lb://a', filters: [Retry=3]}]
