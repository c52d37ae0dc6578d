package libraries;

import java.time.Duration;
import org.springframework.data.redis.cache.RedisCacheConfiguration;
import org.springframework.data.redis.cache.RedisCacheManager;
import org.springframework.data.redis.cache.RedisCacheWriter;
import org.springframework.data.redis.connection.RedisConnectionFactory;

final class PriceCache {
    // By default an entry never expires, and a delete is sent before the commit, so a
    // reader can store the old price again. With Lettuce, a delete also runs in the
    // background, where its failure goes unnoticed.
    static RedisCacheManager create(RedisConnectionFactory redis) {
        var writer = RedisCacheWriter.create(redis, options -> options.immediateWrites());
        var entries = RedisCacheConfiguration.defaultCacheConfig()
                .entryTtl(Duration.ofMinutes(1));
        return RedisCacheManager.builder(writer)
                .cacheDefaults(entries)
                .transactionAware() // deletes after the commit
                .build();
    }
}
