package libraries

import (
	"context"
	"net/http"
	"time"

	"go.opentelemetry.io/contrib/instrumentation/net/http/otelhttp"
	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/propagation"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
)

// StartTracing returns the function that sends the last spans before main ends.
//
// The default propagator does nothing. Each service then exports its spans without
// an error, but begins a trace of its own.
func StartTracing(exporter sdktrace.SpanExporter) (shutdown func(context.Context) error) {
	provider := sdktrace.NewTracerProvider(sdktrace.WithBatcher(exporter))
	otel.SetTracerProvider(provider)
	otel.SetTextMapPropagator(propagation.TraceContext{})
	return provider.Shutdown
}

// Traced reads the header traceparent of each request.
func Traced(shop http.Handler) http.Handler {
	return otelhttp.NewHandler(shop, "shop")
}

// NewTracedClient passes it on, if you make each call with the request's context.
func NewTracedClient() *http.Client {
	transport := otelhttp.NewTransport(http.DefaultTransport)
	return &http.Client{Transport: transport, Timeout: 10 * time.Second}
}
