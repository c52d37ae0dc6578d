package main

import (
	"context"
	"net/http"
	"time"

	"demos/kit"
)

func runRecommender(ctx context.Context) error {
	mux := http.NewServeMux()
	mux.Handle("GET /recommendations", kit.Handler(func(r *http.Request) (any, error) {
		// This stands for a query.
		kit.Sleep(r.Context(), 30*time.Millisecond)
		return []string{"teapot"}, nil
	}))
	return kit.Serve(ctx, *listen, mux)
}
