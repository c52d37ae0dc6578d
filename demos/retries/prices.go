package main

import (
	"context"
	"log/slog"
	"maps"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"demos/kit"
)

const (
	// loadTime stands for loading the price list. Until then the service answers 503.
	loadTime = 800 * time.Millisecond
	// maxRemembered bounds the statistics, which then begin anew.
	maxRemembered = 100_000
)

type price struct {
	Cents    int  `json:"cents"`
	IsRepeat bool `json:"is_repeat"` // the service has seen this request before
}

type prices struct {
	isLoaded atomic.Bool

	mu      sync.Mutex
	seen    map[string]bool // the ids of requests
	repeats map[string]int  // for each process that calls
}

func runPrices(ctx context.Context) error {
	p := &prices{seen: map[string]bool{}, repeats: map[string]int{}}
	loading := time.AfterFunc(loadTime, func() {
		p.isLoaded.Store(true)
		slog.Info("the prices are loaded")
	})
	defer loading.Stop()
	mux := http.NewServeMux()
	mux.Handle("GET /price", kit.Handler(p.price))
	mux.Handle("GET /repeats", kit.Handler(func(*http.Request) (any, error) {
		p.mu.Lock()
		defer p.mu.Unlock()
		return maps.Clone(p.repeats), nil
	}))
	return kit.Serve(ctx, *listen, mux)
}

func (p *prices) price(r *http.Request) (any, error) {
	isRepeat := p.count(r.Header.Get("Caller"), r.Header.Get("Request-Id"))
	if !p.isLoaded.Load() {
		return nil, kit.Status(http.StatusServiceUnavailable, "still loading")
	}
	// This stands for a query.
	kit.Sleep(r.Context(), 25*time.Millisecond)
	return price{Cents: 2999, IsRepeat: isRepeat}, nil
}

func (p *prices) count(caller, id string) (isRepeat bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.seen) >= maxRemembered || len(p.repeats) >= maxRemembered {
		clear(p.seen)
		clear(p.repeats)
	}
	isRepeat = p.seen[id]
	p.seen[id] = true
	if isRepeat {
		p.repeats[caller]++
	}
	return isRepeat
}
