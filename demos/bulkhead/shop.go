package main

import (
	"context"
	"net/http"
	"time"

	"demos/bulkhead/bulkhead"
	"demos/kit"
)

const workers = 6

type page struct {
	Recommendations []string `json:"recommendations"`
}

type shop struct {
	// Goroutines are cheap, so busy stands for what is not: each request holds one of a few
	// workers, as it might hold a connection to the database.
	busy        chan struct{}
	recommender string
	client      kit.Client
	bulkhead    *bulkhead.Bulkhead
}

func newShop(recommender string, timeout time.Duration) (*shop, error) {
	wall, err := bulkhead.New(*slots)
	if err != nil {
		return nil, err
	}
	return &shop{
		busy:        make(chan struct{}, workers),
		recommender: recommender,
		client:      kit.Client{Timeout: timeout},
		bulkhead:    wall,
	}, nil
}

func runShop(ctx context.Context) error {
	s, err := newShop(*recommendURL, time.Second)
	if err != nil {
		return err
	}
	return kit.Serve(ctx, *listen, s.routes())
}

func (s *shop) routes() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("GET /product", s.onWorker(s.product))
	mux.Handle("POST /checkout", s.onWorker(func(*http.Request) (any, error) {
		return "paid", nil
	}))
	mux.Handle("GET /stats", kit.Handler(func(*http.Request) (any, error) {
		return s.bulkhead.Stats(), nil
	}))
	return mux
}

func (s *shop) onWorker(handler kit.Handler) kit.Handler {
	return func(r *http.Request) (any, error) {
		select {
		case s.busy <- struct{}{}:
			defer func() { <-s.busy }()
			return handler(r)
		default:
			return nil, kit.Status(http.StatusServiceUnavailable, "no worker is free")
		}
	}
}

// product ignores the error of the call: the fallback is the page without recommendations.
func (s *shop) product(r *http.Request) (any, error) {
	var p page
	recommend := func(ctx context.Context) error {
		return s.client.Call(ctx, "GET", s.recommender+"/recommendations", nil, &p.Recommendations)
	}
	if *noBulkhead {
		// The mistake: the timeout bounds how long each page waits, but not how many do.
		_ = recommend(r.Context())
	} else {
		_ = s.bulkhead.Do(r.Context(), recommend)
	}
	return p, nil
}
