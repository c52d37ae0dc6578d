package main

import (
	"context"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"demos/api-gateway/proxy"
	"demos/kit"
)

type receipt struct {
	Instance string `json:"instance"`
	User     string `json:"user"`
}

// A backend stands for both prices and orders. It keeps its orders in memory.
type backend struct {
	name  string
	delay atomic.Int64 // of each answer, in nanoseconds

	mu     sync.Mutex
	orders []string
}

func runBackend(ctx context.Context) error {
	return kit.Serve(ctx, *listen, (&backend{name: *name}).routes())
}

func (b *backend) routes() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("GET /prices/{item}", kit.Handler(b.answer))
	// Each POST is a new order, even if it is for the same item.
	mux.Handle("POST /orders", kit.Handler(func(r *http.Request) (any, error) {
		b.mu.Lock()
		b.orders = append(b.orders, r.FormValue("item"))
		b.mu.Unlock()
		return b.answer(r)
	}))
	mux.Handle("GET /admin/orders", kit.Handler(func(*http.Request) (any, error) {
		return b.list(), nil
	}))
	mux.Handle("PUT /admin/delay/{time}", kit.Handler(func(r *http.Request) (any, error) {
		delay, err := time.ParseDuration(r.PathValue("time"))
		if err != nil {
			return nil, kit.Status(http.StatusBadRequest, "%v", err)
		}
		b.delay.Store(int64(delay))
		return delay.String(), nil
	}))
	return mux
}

func (b *backend) answer(r *http.Request) (any, error) {
	kit.Sleep(r.Context(), time.Duration(b.delay.Load()))
	return receipt{b.name, r.Header.Get(proxy.UserHeader)}, nil
}

func (b *backend) list() []string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Clone(b.orders)
}
