package libraries

import (
	"context"
	"net/http"
	"net/http/httptest"
	"testing"

	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/propagation"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"
)

// keptSpans is an exporter that keeps its spans after Shutdown.
type keptSpans struct{ *tracetest.InMemoryExporter }

func (keptSpans) Shutdown(context.Context) error { return nil }

// This test sets OpenTelemetry's globals, so it runs alone.
func TestAnOrderIsOneTrace(t *testing.T) {
	// An empty list of propagators does what the default does, for a second run of the test.
	defer otel.SetTextMapPropagator(propagation.NewCompositeTextMapPropagator())
	tracesOfAnOrder := func(start func(sdktrace.SpanExporter) func(context.Context) error) int {
		exporter := keptSpans{tracetest.NewInMemoryExporter()}
		shutdown := start(exporter)
		calling := func(address string) http.HandlerFunc {
			return func(_ http.ResponseWriter, r *http.Request) {
				request := must(http.NewRequestWithContext(r.Context(), "GET", address, nil))
				must(NewTracedClient().Do(request)).Body.Close()
			}
		}
		payment := httptest.NewServer(Traced(slowPage(0)))
		shop := httptest.NewServer(Traced(calling(payment.URL)))
		calling(shop.URL)(nil, httptest.NewRequest("GET", "/", nil))
		shop.Close()
		payment.Close()
		check(t, shutdown(t.Context()))

		equal(t, "spans", len(exporter.GetSpans()), 4)
		traces := map[string]bool{}
		for _, span := range exporter.GetSpans() {
			traces[span.SpanContext.TraceID().String()] = true
		}
		return len(traces)
	}
	withoutPropagator := func(exporter sdktrace.SpanExporter) func(context.Context) error {
		provider := sdktrace.NewTracerProvider(sdktrace.WithBatcher(exporter))
		otel.SetTracerProvider(provider)
		return provider.Shutdown
	}
	equal(t, "traces by default", tracesOfAnOrder(withoutPropagator), 3)
	equal(t, "traces with a propagator", tracesOfAnOrder(StartTracing), 1)
}
