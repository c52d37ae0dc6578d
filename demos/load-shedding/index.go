package main

import (
	"context"
	"net/http"
	"time"

	"demos/kit"
)

// workTime gives the search, which has one worker, a capacity of about 20 requests a second.
const workTime = 50 * time.Millisecond

func runIndex(ctx context.Context) error {
	mux := http.NewServeMux()
	mux.Handle("GET /lookup", kit.Handler(func(r *http.Request) (any, error) {
		kit.Sleep(r.Context(), workTime)
		return []string{"kettle"}, nil
	}))
	return kit.Serve(ctx, *listen, mux)
}
