package libraries;

import io.github.resilience4j.ratelimiter.RateLimiterConfig;
import io.github.resilience4j.ratelimiter.RateLimiterRegistry;
import java.time.Duration;

final class SearchLimits {
    // The default window lasts 500 ns, so limitForPeriod alone limits almost nothing.
    // By default an excess request also waits for up to 5 s, and holds its thread.
    private final RateLimiterRegistry limiters = RateLimiterRegistry.of(
            RateLimiterConfig.custom()
                    .limitForPeriod(20)
                    .limitRefreshPeriod(Duration.ofSeconds(1))
                    .timeoutDuration(Duration.ZERO)
                    .build());

    /** The registry never forgets a name, so authenticate the caller first. */
    boolean allow(String caller) {
        return limiters.rateLimiter(caller).acquirePermission();
    }
}
