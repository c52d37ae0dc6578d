package libraries;

import io.github.resilience4j.core.IntervalFunction;
import io.github.resilience4j.retry.Retry;
import io.github.resilience4j.retry.RetryConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.TimeoutException;

final class Retries {
    // By default every exception is retried, even for a request that can never succeed,
    // and always after 500 ms, so callers that failed together come back together.
    static Retry forPrices() {
        var backoff = IntervalFunction.ofExponentialRandomBackoff(
                Duration.ofMillis(100), // the first wait
                2.0, // each wait is twice the last
                0.5); // and is changed at random by up to 50 %
        return Retry.of("prices", RetryConfig.custom()
                .maxAttempts(3) // includes the first call
                .intervalFunction(backoff)
                // A cause does not count. If your client wraps these, name its own type.
                .retryExceptions(IOException.class,
                        UncheckedIOException.class, TimeoutException.class)
                .build());
    }
}
