package main

import (
	"context"
	"net/http"
	"time"

	"demos/kit"
)

func runReviews(ctx context.Context) error {
	mux := http.NewServeMux()
	mux.Handle("GET /reviews", kit.Handler(func(r *http.Request) (any, error) {
		// This stands for a query.
		kit.Sleep(r.Context(), 20*time.Millisecond)
		return []string{"Boils fast."}, nil
	}))
	return kit.Serve(ctx, *listen, mux)
}
