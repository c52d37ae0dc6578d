package libraries;

import io.github.resilience4j.bulkhead.Bulkhead;
import io.github.resilience4j.bulkhead.BulkheadConfig;
import java.time.Duration;
import java.util.function.Supplier;

final class Reports {
    // The default of 25 calls is more than the shop's 10 workers, so it protects nothing.
    // Keep the wait at zero, because a report that waits for a slot holds a worker too.
    private final Bulkhead bulkhead = Bulkhead.of("reports", BulkheadConfig.custom()
            .maxConcurrentCalls(5)
            .maxWaitDuration(Duration.ZERO)
            .build());

    /** Throws BulkheadFullException if five reports are running: answer with 503. */
    String run(Supplier<String> report) {
        return bulkhead.executeSupplier(report);
    }
}
