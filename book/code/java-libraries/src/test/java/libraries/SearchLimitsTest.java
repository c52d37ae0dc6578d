package libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.resilience4j.ratelimiter.RateLimiter;
import io.github.resilience4j.ratelimiter.RateLimiterConfig;
import java.time.Duration;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SearchLimitsTest {
    @Test
    void limitForPeriodAloneLimitsNothing() {
        var config = RateLimiterConfig.custom().limitForPeriod(20).build();
        assertEquals(Duration.ofNanos(500), config.getLimitRefreshPeriod());
        var limiter = RateLimiter.of("crawler", config);
        assertTrue(IntStream.range(0, 1_000).allMatch(index -> limiter.acquirePermission()));
    }

    @Test
    void byDefaultAnExcessRequestWaits() {
        var config = RateLimiterConfig.custom().limitRefreshPeriod(Duration.ofSeconds(1)).build();
        assertEquals(Duration.ofSeconds(5), config.getTimeoutDuration());
        var limiter = RateLimiter.of("crawler", config);
        long wait = LongStream.generate(limiter::reservePermission)
                .filter(nanos -> nanos != 0).findFirst().orElseThrow();
        assertTrue(wait > 0, "a negative wait is a rejection");
    }

    @Test
    void theCrawlerIsRejectedAndOthersAreNot() {
        var limits = new SearchLimits();
        long start = System.nanoTime();
        long allowed = IntStream.range(0, 1_000).filter(index -> limits.allow("crawler")).count();
        long windows = Duration.ofNanos(System.nanoTime() - start).toSeconds() + 2;
        assertTrue(allowed >= 20 && allowed <= 20 * windows && allowed < 1_000, "" + allowed);
        assertTrue(limits.allow("user"));
    }
}
