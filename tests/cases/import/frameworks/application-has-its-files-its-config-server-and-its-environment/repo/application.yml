feign.client.config.default.read-timeout: 300
