package libraries;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.github.benmanes.caffeine.cache.CacheLoader;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PageCacheTest {
    private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();
    private final AtomicInteger queries = new AtomicInteger();
    private final CacheLoader<String, String> database = key -> {
        queries.incrementAndGet();
        return answers.take();
    };

    @Test
    void withExpiryAloneAllVisitorsWaitForOneLoad() throws Exception {
        var now = new AtomicLong();
        var cache = Caffeine.newBuilder()
                .ticker(now::get).expireAfterWrite(Duration.ofSeconds(10)).build(database);
        assertTrue(cache.policy().eviction().isEmpty());
        cache.put("home", "old");
        now.set(SECONDS.toNanos(11));
        var visits = Stream.generate(() -> new FutureTask<>(() -> cache.get("home")))
                .limit(5).toList();
        visits.forEach(visit -> new Thread(visit).start());
        Await.until(() -> queries.get() > 0);
        answers.add("new");
        for (Future<String> visit : visits) {
            assertEquals("new", visit.get());
        }
        assertEquals(1, queries.get());
    }

    @Test
    void visitorsGetTheOldPageDuringARefresh() throws Exception {
        var cache = PageCache.create(database);
        cache.put("home", "old");
        var refresh = cache.policy().refreshAfterWrite().orElseThrow();
        refresh.setRefreshesAfter(Duration.ofNanos(1)); // in place of waiting for 10 s
        Await.until(() -> cache.get("home").equals("old") && queries.get() > 0);
        assertEquals("old", cache.get("home"));
        assertEquals(1, queries.get());
        refresh.setRefreshesAfter(Duration.ofHours(1));
        answers.add("new");
        Await.until(() -> cache.get("home").equals("new"));
    }
}
