package main

import (
	"context"
	"net/http"
	"sync/atomic"

	"demos/kit"
)

type quote struct {
	Cents    int    `json:"cents"`
	Instance string `json:"instance"`
}

// prices is one instance. It has its prices in memory, and needs the database for none of them.
type prices struct {
	name         string
	db           string
	isDeadlocked atomic.Bool
}

func runPrices(ctx context.Context) error {
	p := &prices{name: *name, db: *dbURL}
	return kit.Serve(ctx, *listen, p.routes())
}

func (p *prices) routes() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("GET /price", kit.Handler(func(r *http.Request) (any, error) {
		return quote{Cents: 450, Instance: p.name}, p.work(r.Context())
	}))
	// The probe takes the path of real requests, so it notices a deadlock. It is also a deep
	// check, which finds an instance that alone cannot reach the database. The price is that
	// all instances fail it together when the database is down.
	mux.Handle("GET /healthz", kit.Handler(func(r *http.Request) (any, error) {
		if err := p.work(r.Context()); err != nil {
			return nil, err
		}
		return "ready", kit.Client{}.Call(r.Context(), "GET", p.db, nil, nil)
	}))
	// PUT makes the instance hang, and DELETE cures it.
	for method, hangs := range map[string]bool{"PUT": true, "DELETE": false} {
		mux.HandleFunc(method+" /deadlock", func(http.ResponseWriter, *http.Request) {
			p.isDeadlocked.Store(hangs)
		})
	}
	return mux
}

func (p *prices) work(ctx context.Context) error {
	if p.isDeadlocked.Load() {
		<-ctx.Done()
	}
	return ctx.Err()
}

// runDB answers every request with 200. All that matters here is whether it can be reached.
func runDB(ctx context.Context) error {
	return kit.Serve(ctx, *listen, http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
}
