package main

import (
	"context"
	"net/http"
	"sync/atomic"
	"time"

	"demos/kit"
)

const importTime = 250 * time.Millisecond

func runServer(ctx context.Context) error {
	work := func(ctx context.Context) { kit.Sleep(ctx, importTime) }
	return kit.Serve(ctx, *listen, serverRoutes(*name, work))
}

// serverRoutes is a server that an import occupies completely. Each answer is its name.
func serverRoutes(name string, work func(context.Context)) http.Handler {
	var isImporting atomic.Bool
	errOverloaded := kit.Status(http.StatusServiceUnavailable, "%s is overloaded", name)
	mux := http.NewServeMux()
	mux.Handle("GET /tenants/{tenant}/shop", kit.Handler(func(*http.Request) (any, error) {
		if isImporting.Load() {
			return nil, errOverloaded
		}
		return name, nil
	}))
	mux.Handle("PUT /tenants/{tenant}/import", kit.Handler(func(r *http.Request) (any, error) {
		if isImporting.Swap(true) {
			return nil, errOverloaded
		}
		defer isImporting.Store(false)
		work(r.Context())
		return name, nil
	}))
	return mux
}
