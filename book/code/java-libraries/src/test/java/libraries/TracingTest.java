package libraries;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.opentelemetry.context.propagation.TextMapPropagator;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.SpanProcessor;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TracingTest {
    // A ratio of 1 % alone drops this identifier.
    private static final String TRACE = "7fffffffffffffff7fffffffffffffff";
    private static final Map<String, String> FROM_GATEWAY =
            Map.of("traceparent", "00-" + TRACE + "-00000000000000a1-01");

    private final SpanProcessor export = SimpleSpanProcessor.create(SpanExporter.composite());

    @Test
    void byDefaultTheTraceEndsAtTheShop() {
        var tracing = SdkTracerProvider.builder().addSpanProcessor(export).build();
        assertNull(forwarded(OpenTelemetrySdk.builder().setTracerProvider(tracing).build()));
    }

    @Test
    void aRatioAloneOverrulesTheGateway() {
        var ratio = SdkTracerProvider.builder().setSampler(Sampler.traceIdRatioBased(0.01));
        var sdk = OpenTelemetrySdk.builder()
                .setTracerProvider(ratio.addSpanProcessor(export).build())
                .setPropagators(ContextPropagators.create(W3CTraceContextPropagator.getInstance()));
        String header = forwarded(sdk.build());
        assertTrue(header.endsWith("-00"), header);
    }

    @Test
    void theTraceAndItsSamplingReachTheNextService() {
        String header = forwarded(Tracing.start(export));
        assertTrue(header.matches("00-" + TRACE + "-\\w+-01"), header);
        assertNotEquals(FROM_GATEWAY.get("traceparent"), header);
    }

    /** The header that the shop sends on, while it handles the gateway's request. */
    private static String forwarded(OpenTelemetrySdk sdk) {
        try (sdk) {
            TextMapPropagator propagator = sdk.getPropagators().getTextMapPropagator();
            Context incoming = propagator.extract(Context.root(), FROM_GATEWAY, Map::get);
            Span span = sdk.getTracer("shop").spanBuilder("order").setParent(incoming).startSpan();
            var outgoing = new HashMap<String, String>();
            propagator.inject(incoming.with(span), outgoing, Map::put);
            span.end();
            return outgoing.get("traceparent");
        }
    }
}
