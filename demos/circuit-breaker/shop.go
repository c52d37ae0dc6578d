package main

import (
	"context"
	"crypto/rand"
	"errors"
	"net/http"
	"time"

	"demos/circuit-breaker/breaker"
	"demos/kit"
)

// These are small, so that a test of a few seconds sees the breaker open and close.
const (
	window   = 8
	slowCall = 50 * time.Millisecond
	cooldown = 500 * time.Millisecond
)

type page struct {
	Reviews  []string `json:"reviews"`
	HeldBack bool     `json:"held_back"` // the shop did not ask for the reviews
	WaitedMs int64    `json:"waited_ms"` // how long it waited for them
	Process  string   `json:"process"`   // changes when the shop restarts, with a new breaker
}

type shop struct {
	process string
	reviews string
	client  kit.Client
	breaker *breaker.Breaker
}

func newShop(reviews string) *shop {
	b := &breaker.Breaker{
		Window:   window,
		SlowCall: slowCall,
		Cooldown: cooldown,
		// A status such as 404 says that the request was wrong, and that the service is well.
		IsFailure: func(err error) bool {
			return kit.Code(err)/100 != 4 || kit.Code(err) == http.StatusTooManyRequests
		},
	}
	if *onlyFailures {
		// The mistake: no call is ever this slow, so each answer within the timeout is good.
		b.SlowCall = time.Hour
	}
	transport := &http.Transport{MaxIdleConnsPerHost: 20}
	client := kit.Client{Timeout: 2 * time.Second, Transport: transport}
	return &shop{process: rand.Text()[:6], reviews: reviews, client: client, breaker: b}
}

func runShop(ctx context.Context) error {
	return kit.Serve(ctx, *listen, newShop(*reviewsURL).routes())
}

func (s *shop) routes() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("GET /product", kit.Handler(s.product))
	return mux
}

func (s *shop) product(r *http.Request) (any, error) {
	p := page{Process: s.process}
	err := s.breaker.Do(r.Context(), func(ctx context.Context) error {
		begun := time.Now()
		err := s.client.Call(ctx, "GET", s.reviews+"/reviews", nil, &p.Reviews)
		p.WaitedMs = time.Since(begun).Milliseconds()
		return err
	})
	// Whatever went wrong, the fallback is the page without reviews.
	p.HeldBack = errors.Is(err, breaker.ErrOpen)
	return p, nil
}
