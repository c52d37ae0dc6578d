spring.redis.host: cache
