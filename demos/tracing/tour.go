package main

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"time"

	"demos/kit"
	"demos/tracing/tracing"
)

// tour places an order whose first payment fails, and draws its trace.
func tour(ctx context.Context) error {
	var collector tracing.Collector
	collectorServer := httptest.NewServer(collector.Handler())
	defer collectorServer.Close()
	exporter := tracing.NewExporter(collectorServer.URL, http.DefaultClient)
	start := func(name string, routes func(service) http.Handler, next string) *httptest.Server {
		tracer := tracing.Tracer{Service: name, Share: 1, Export: exporter.Export}
		return httptest.NewServer(routes(service{tracer, next, 10 * time.Second}))
	}
	paymentServer := start("payment", failsOnce, "")
	shopServer := start("shop", shop, paymentServer.URL)
	gatewayServer := start("gateway", gateway, shopServer.URL)

	fmt.Println("A customer places order-1, and the first attempt to pay fails.")
	var traceID string
	err := kit.Client{}.Call(ctx, "PUT", gatewayServer.URL+"/orders/order-1", nil, &traceID)
	// Close waits for the handlers, so all spans have ended afterwards.
	gatewayServer.Close()
	shopServer.Close()
	paymentServer.Close()
	if err != nil {
		return err
	}
	fmt.Println("She has her answer. Spans in the collector so far:", len(collector.Spans("")))
	if err := exporter.Flush(ctx); err != nil {
		return err
	}
	trace := collector.Spans(traceID)
	fmt.Printf("After a batch it has %d, and the order's trace has %d:\n",
		len(collector.Spans("")), len(trace))
	fmt.Print(tracing.Tree(trace))
	return nil
}

// failsOnce is a payment service that fails its first request.
func failsOnce(s service) http.Handler {
	var hasFailed atomic.Bool
	return s.tracer.Middleware(kit.Handler(func(*http.Request) (any, error) {
		if !hasFailed.Swap(true) {
			return nil, kit.Status(http.StatusServiceUnavailable, "the bank is busy")
		}
		return "paid", nil
	}))
}
