package libraries;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Supplier;

final class ScalingMetric {
    // Workers that wait for a database use no CPU, so scale on the requests in flight.
    // Give the gauge a function. registry.gauge(name, number) reports that one number,
    // and holds it only weakly, so the gauge becomes NaN after a garbage collection.
    static void export(MeterRegistry registry, ThreadPoolExecutor workers) {
        Supplier<Number> inFlight =
                () -> workers.getActiveCount() + workers.getQueue().size();
        Gauge.builder("shop.requests.in.flight", inFlight)
                .description("Requests that are running or queued")
                .register(registry);
    }
}
