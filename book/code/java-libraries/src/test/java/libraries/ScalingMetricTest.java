package libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ScalingMetricTest {
    @Test
    void aGaugeOfANumberIsLostAndOneOfAFunctionFollowsTheLoad() throws Exception {
        var registry = new SimpleMeterRegistry();
        var workers = (ThreadPoolExecutor) Executors.newFixedThreadPool(2);
        registry.gauge("number", (double) workers.getActiveCount());
        ScalingMetric.export(registry, workers);
        var database = new CompletableFuture<Void>();
        IntStream.range(0, 5).forEach(index -> workers.execute(database::join));
        Await.until(() -> workers.getActiveCount() == 2);
        assertNotEquals(2.0, registry.get("number").gauge().value());

        System.gc();
        assertEquals(Double.NaN, registry.get("number").gauge().value());
        assertEquals(5.0, registry.get("shop.requests.in.flight").gauge().value());
        database.complete(null);
        workers.shutdown();
    }
}
