package libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.resilience4j.core.functions.Either;
import io.github.resilience4j.retry.Retry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RetriesTest {
    @Test
    void aBadRequestIsRetriedOnlyByDefault() {
        assertEquals(3, attempts(Retry.ofDefaults("default"), new IllegalArgumentException()));
        assertEquals(1, attempts(Retries.forPrices(), new IllegalArgumentException()));
        assertEquals(3, attempts(Retries.forPrices(), new IOException()));
    }

    @Test
    void aWrappedErrorIsRetriedOnlyIfItsWrapperIsNamed() {
        var cause = new IOException();
        assertEquals(3, attempts(Retries.forPrices(), new UncheckedIOException(cause)));
        assertEquals(1, attempts(Retries.forPrices(), new RuntimeException(cause)));
    }

    @Test
    void callersWaitInStepOnlyByDefault() {
        assertEquals(Set.of(500L), secondWaits(Retry.ofDefaults("default")));
        Set<Long> waits = secondWaits(Retries.forPrices());
        assertTrue(waits.size() > 10);
        assertTrue(waits.stream().allMatch(wait -> wait >= 100 && wait <= 300));
    }

    private static int attempts(Retry retry, Exception error) {
        var attempts = new AtomicInteger();
        assertThrows(error.getClass(), () -> retry.executeCallable(() -> {
            attempts.incrementAndGet();
            throw error;
        }));
        return attempts.get();
    }

    private static Set<Long> secondWaits(Retry retry) {
        var interval = retry.getRetryConfig().getIntervalBiFunction();
        return Stream.generate(() -> interval.apply(2, Either.left(new IOException())))
                .limit(100).collect(Collectors.toSet());
    }
}
