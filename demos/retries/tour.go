package main

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"time"

	"demos/kit"
)

// tour lets the prices service fail in four ways, and counts the attempts that it gets.
func tour(ctx context.Context) error {
	for _, step := range []struct {
		story      string
		calls      int
		status     int
		failures   int64 // how many attempts get that status
		retryAfter string
	}{
		{"One attempt fails by bad luck.", 1, 503, 1, ""},
		{"The product does not exist.", 1, 404, 100, ""},
		{"The service asks for a break of an hour.", 1, 429, 100, "3600"},
		{"The service is down.", 20, 503, 100, ""},
	} {
		fmt.Println(step.story)
		var attempts atomic.Int64
		prices := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			if attempts.Add(1) > step.failures {
				fmt.Fprint(w, `{"cents": 2999}`)
				return
			}
			w.Header().Set("Retry-After", step.retryAfter)
			w.WriteHeader(step.status)
		}))
		defer prices.Close()
		app := httptest.NewServer(newApp(prices.URL, time.Minute).routes())
		defer app.Close()

		var answer price
		var err error
		for range step.calls {
			err = kit.Client{}.Call(ctx, "GET", app.URL+"/price", nil, &answer)
		}
		fmt.Printf("  calls: %d, attempts: %d\n", step.calls, attempts.Load())
		if err != nil {
			fmt.Println("  the app:", err)
		} else {
			fmt.Println("  the app:", answer.Cents, "cents")
		}
	}
	return nil
}
