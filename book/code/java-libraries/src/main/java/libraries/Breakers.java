package libraries;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.NoSuchElementException;

final class Breakers {
    // By default a call is slow only after 60 s, so reviews that take 2 s never open the
    // breaker. And every exception counts as a failure, even "no such product".
    static CircuitBreaker forReviews() {
        return CircuitBreaker.of("reviews", CircuitBreakerConfig.custom()
                .slowCallDurationThreshold(Duration.ofSeconds(1))
                .slowCallRateThreshold(50) // percent; the default is 100
                .slidingWindowSize(20)
                .minimumNumberOfCalls(20)
                .waitDurationInOpenState(Duration.ofSeconds(10))
                .ignoreExceptions(NoSuchElementException.class)
                .build());
    }

    // When prices is down, the sidecar still accepts the connection and answers 503.
    // HttpClient throws nothing for that, and by default the breaker counts only
    // exceptions as failures, so it would stay closed during the whole outage.
    static CircuitBreaker behindSidecar() {
        return CircuitBreaker.of("prices", CircuitBreakerConfig.custom()
                .recordResult(result -> result instanceof HttpResponse<?> response
                        && response.statusCode() >= 500)
                .slidingWindowSize(20)
                .minimumNumberOfCalls(20)
                .build());
    }
}
