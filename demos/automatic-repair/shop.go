package main

import (
	"context"
	"crypto/rand"
	"net/http"
	"sync/atomic"
	"time"

	"demos/kit"
)

func runDatabase(ctx context.Context) error {
	return kit.Serve(ctx, *listen, kit.Handler(func(*http.Request) (any, error) {
		return "rows", nil
	}))
}

func runShop(ctx context.Context) error {
	client := kit.Client{Timeout: 100 * time.Millisecond}
	return kit.Serve(ctx, *listen, newShop(func(ctx context.Context) error {
		return client.Call(ctx, "GET", *databaseURL, nil, nil)
	}))
}

type status struct {
	Process  string `json:"process"` // tells the counts of two processes apart
	Restarts int64  `json:"restarts"`
	Leaks    bool   `json:"leaks"`
}

// newShop makes an instance. Its health check fails alike for a leak and for a slow database.
// A restart is only acted out: it ends the leak, and is counted.
func newShop(query func(context.Context) error) http.Handler {
	process := rand.Text()
	var leaks atomic.Bool
	var restarts atomic.Int64
	mux := http.NewServeMux()
	mux.Handle("GET /health", kit.Handler(func(r *http.Request) (any, error) {
		if leaks.Load() || query(r.Context()) != nil {
			return nil, kit.Status(http.StatusServiceUnavailable, "too slow")
		}
		return "healthy", nil
	}))
	mux.HandleFunc("POST /leak", func(http.ResponseWriter, *http.Request) { leaks.Store(true) })
	mux.HandleFunc("POST /restart", func(http.ResponseWriter, *http.Request) {
		restarts.Add(1)
		leaks.Store(false)
	})
	mux.Handle("GET /status", kit.Handler(func(*http.Request) (any, error) {
		return status{process, restarts.Load(), leaks.Load()}, nil
	}))
	return mux
}
