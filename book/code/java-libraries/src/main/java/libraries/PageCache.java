package libraries;

import com.github.benmanes.caffeine.cache.CacheLoader;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import java.time.Duration;

final class PageCache {
    // Caffeine runs one load for all visitors who miss the same key. But with only
    // expireAfterWrite, they all wait for it. refreshAfterWrite, which is off by default,
    // gives them the old page while the new one loads.
    static LoadingCache<String, String> create(CacheLoader<String, String> database) {
        return Caffeine.newBuilder()
                .maximumSize(10_000) // the default is no limit
                .refreshAfterWrite(Duration.ofSeconds(10))
                .expireAfterWrite(Duration.ofMinutes(1)) // the oldest page that we show
                .build(database);
    }
}
