package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"net/http"
	"time"

	"demos/kit"
	"demos/retries/retry"
)

// The budget. Its burst is small, so that a test of a few seconds can use it up.
const (
	percent = 10
	burst   = 4
)

type app struct {
	process string
	prices  string
	client  *http.Client
	retrier *retry.Retrier
	timeout time.Duration // for one attempt
}

func newApp(prices string, timeout time.Duration) *app {
	// If a reused connection breaks, net/http sends a GET again by itself, outside any budget.
	// With a new connection for each attempt, the prices service can count exactly.
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	a := &app{process: rand.Text()[:6], prices: prices, client: client, timeout: timeout}
	a.retrier = a.newRetrier()
	return a
}

func (a *app) newRetrier() *retry.Retrier {
	return &retry.Retrier{
		Timeout: a.timeout,
		Base:    25 * time.Millisecond,
		Budget:  retry.Budget{Percent: percent, Burst: burst},
	}
}

func runApp(ctx context.Context) error {
	return kit.Serve(ctx, *listen, newApp(*pricesURL, 300*time.Millisecond).routes())
}

func (a *app) routes() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("GET /price", kit.Handler(a.price))
	return mux
}

func (a *app) price(r *http.Request) (any, error) {
	// There is time for three attempts and the waits between them.
	ctx, cancel := context.WithTimeout(r.Context(), 4*a.timeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, "GET", a.prices+"/price", nil)
	if err != nil {
		return nil, err
	}
	request.Header.Set("Caller", a.process)
	request.Header.Set("Request-Id", rand.Text())

	retrier := a.retrier
	if *noBudget {
		// The mistake: a budget that no other call shares is always full. Backoff and jitter are
		// still there, but they only delay the retries.
		retrier = a.newRetrier()
	}
	body, err := retrier.Send(a.client, request)
	if err != nil {
		return nil, kit.Status(http.StatusBadGateway, "%v", err)
	}
	return json.RawMessage(body), nil
}
