package main

import (
	"context"
	"math/rand/v2"
	"net/http"

	"demos/kit"
	"demos/service-registry/registry"
)

func runShop(ctx context.Context) error {
	// The port comes first, so that a taken one is reported without waiting for the registry.
	listener, err := kit.Listen(*listen)
	if err != nil {
		return err
	}
	defer listener.Close()
	prices := registry.NewWatcher(registry.Client{URL: *registryURL, Timeout: timeout}, "prices")
	go prices.Run(ctx)
	// A shop that has just started has no list, so it is not ready to serve.
	select {
	case <-prices.Ready():
	case <-ctx.Done():
		return ctx.Err()
	}
	mux := http.NewServeMux()
	mux.Handle("GET /instances", kit.Handler(func(*http.Request) (any, error) {
		return prices.Instances(), nil
	}))
	mux.Handle("GET /price", kit.Handler(func(r *http.Request) (any, error) {
		return askAny(r.Context(), prices.Instances())
	}))
	return kit.ServeOn(ctx, listener, mux)
}

// askAny tries the instances in a random order, since a listed one may be dead.
func askAny(ctx context.Context, instances []registry.Instance) (answer price, err error) {
	client := kit.Client{Timeout: timeout}
	for _, i := range rand.Perm(len(instances)) {
		err = client.Call(ctx, "GET", "http://"+instances[i].Address+"/price", nil, &answer)
		if err == nil {
			break
		}
	}
	return answer, err
}
