package libraries;

import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.SpanProcessor;
import io.opentelemetry.sdk.trace.samplers.Sampler;

final class Tracing {
    // An SDK that you build yourself propagates nothing by default, so every service
    // starts a trace of its own. And without parentBased, the shop would drop its spans
    // from traces that the gateway has decided to keep.
    static OpenTelemetrySdk start(SpanProcessor export) {
        var tracing = SdkTracerProvider.builder()
                .setSampler(Sampler.parentBased(Sampler.traceIdRatioBased(0.01)))
                .addSpanProcessor(export)
                .build();
        var traceparent = W3CTraceContextPropagator.getInstance();
        return OpenTelemetrySdk.builder()
                .setTracerProvider(tracing)
                .setPropagators(ContextPropagators.create(traceparent))
                .build();
    }
}
