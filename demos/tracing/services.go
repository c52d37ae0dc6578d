package main

import (
	"context"
	"net/http"
	"net/url"
	"sync"
	"time"

	"demos/kit"
	"demos/tracing/tracing"
)

// A service is one link of the chain.
type service struct {
	tracer  tracing.Tracer
	next    string
	timeout time.Duration // for one attempt to pay
}

// run returns the command that serves these routes, and exports their spans.
func run(name string, routes func(service) http.Handler) func(context.Context) error {
	return func(ctx context.Context) error {
		exporter := tracing.NewExporter(*collectorURL, http.DefaultClient)
		// The exporter outlives the server, so that it also sends the spans of the last requests.
		exporting, stop := context.WithCancel(context.WithoutCancel(ctx))
		var background sync.WaitGroup
		background.Go(func() {
			exporter.Run(exporting, 400*time.Millisecond, 300*time.Millisecond)
		})
		defer background.Wait()
		defer stop()
		tracer := tracing.Tracer{Service: name, Share: 1, Export: exporter.Export}
		return kit.Serve(ctx, *listen, routes(service{tracer, *next, 200 * time.Millisecond}))
	}
}

func (s service) put(ctx context.Context, path, id string, timeout time.Duration) error {
	client := kit.Client{Timeout: timeout, Transport: s.tracer.Transport(http.DefaultTransport)}
	return client.Call(ctx, "PUT", s.next+path+url.PathEscape(id), nil, nil)
}

// gateway answers with the ID of the order's trace.
func gateway(s service) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("PUT /orders/{id}", kit.Handler(func(r *http.Request) (any, error) {
		err := s.put(r.Context(), "/orders/", r.PathValue("id"), 3*s.timeout)
		return tracing.FromContext(r.Context()).TraceID, err
	}))
	return s.tracer.Edge(mux)
}

// shop tries a payment twice.
func shop(s service) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("PUT /orders/{id}", kit.Handler(func(r *http.Request) (any, error) {
		if s.put(r.Context(), "/payments/", r.PathValue("id"), s.timeout) == nil {
			return "paid", nil
		}
		// The retry should finish even if the customer has gone. This keeps the context's values.
		retry := context.WithoutCancel(r.Context())
		if *backgroundRetry {
			// The mistake: this drops the span too, so the retry begins a trace of its own.
			retry = context.Background()
		}
		return "paid", s.put(retry, "/payments/", r.PathValue("id"), s.timeout)
	}))
	return s.tracer.Middleware(mux)
}

func payment(s service) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("PUT /payments/{id}", kit.Handler(func(*http.Request) (any, error) {
		return "paid", nil
	}))
	return s.tracer.Middleware(mux)
}
