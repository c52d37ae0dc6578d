spring.cloud.gateway.routes:
- uri: lb://a
