package main

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"time"

	"demos/kit"
)

// tour makes the reviews slow, and then well again. The breaker's clock moves only when the tour
// moves it, so nobody has to wait.
func tour(ctx context.Context) error {
	var clock, latency, calls atomic.Int64
	reviews := httptest.NewServer(kit.Handler(func(*http.Request) (any, error) {
		calls.Add(1)
		clock.Add(latency.Load())
		return []string{"Boils fast."}, nil
	}))
	defer reviews.Close()
	s := newShop(reviews.URL)
	s.client.Timeout = time.Minute
	s.breaker.Now = func() time.Time { return time.Unix(0, clock.Load()) }
	s.breaker.Log = slog.New(slog.DiscardHandler)
	server := httptest.NewServer(s.routes())
	defer server.Close()

	const visitors = 10
	for _, step := range []struct {
		story   string
		latency time.Duration
	}{
		{"All is well.", 0},
		{"The reviews still answer, but slowly.", time.Second},
		{"A cooldown later they are still slow.", time.Second},
		{"Another cooldown later they are fast again.", 0},
	} {
		fmt.Println(step.story)
		clock.Add(int64(2 * cooldown))
		latency.Store(int64(step.latency))
		calls.Store(0)
		for range visitors {
			if err := (kit.Client{}).Call(ctx, "GET", server.URL+"/product", nil, nil); err != nil {
				return err
			}
		}
		fmt.Printf("  pages: %d, calls to the reviews: %d, the breaker is %v\n",
			visitors, calls.Load(), s.breaker.State())
	}
	return nil
}
