package libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.resilience4j.bulkhead.Bulkhead;
import io.github.resilience4j.bulkhead.BulkheadFullException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class ReportsTest {
    @Test
    void fiveReportsRunAtOnceInsteadOf25() {
        assertEquals(25, slots(Bulkhead.ofDefaults("default")::executeSupplier));
        var reports = new Reports();
        assertEquals(5, slots(reports::run));
        assertEquals("done", reports.run(() -> "done"));
    }

    /** Starts each report inside the last, so that all hold their slots, until one is rejected. */
    private static int slots(Function<Supplier<String>, String> run) {
        try {
            return Integer.parseInt(run.apply(() -> Integer.toString(1 + slots(run))));
        } catch (BulkheadFullException full) {
            return 0;
        }
    }
}
