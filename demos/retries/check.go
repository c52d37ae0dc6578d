package main

import (
	"context"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"demos/kit"
)

// On a reused connection, net/http could ask twice, which the count of calls would miss.
var user = kit.Client{Timeout: 2 * time.Second, Transport: &http.Transport{DisableKeepAlives: true}}

// load asks the app 10 times a second. Like real users, it does not slow down in an outage.
func load(ctx context.Context) error {
	var calls atomic.Int64
	var all sync.WaitGroup
	defer all.Wait()
	all.Go(func() { watchRepeats(ctx, &calls) })
	for kit.Sleep(ctx, 100*time.Millisecond) {
		calls.Add(1)
		all.Go(func() {
			var answer price
			err := user.Call(ctx, "GET", *appURL+"/price", nil, &answer)
			kit.Sometimes("a-retry-saves-a-call", err == nil && answer.IsRepeat)
		})
	}
	return nil
}

// watchRepeats compares totals and not rates, since requests that a fault has held up may arrive
// in a burst. Each process of the app has its own budget, so a restart brings a new one.
func watchRepeats(ctx context.Context, calls *atomic.Int64) {
	for kit.Sleep(ctx, 250*time.Millisecond) {
		var repeats map[string]int64
		if user.Call(ctx, "GET", *pricesURL+"/repeats", nil, &repeats) != nil {
			continue
		}
		made := calls.Load()
		allowed := burst + made*percent/100
		var most int64
		for _, count := range repeats {
			most = max(most, count)
		}
		kit.Always("retries-stay-in-budget", most <= allowed,
			"%d calls allow %d retries, and the prices service got %d", made, allowed, most)
	}
}

// audit demands that the app has prices again.
func audit(ctx context.Context) error {
	var answer price
	for tries := 0; tries < 8 && kit.Sleep(ctx, 200*time.Millisecond); tries++ {
		if user.Call(ctx, "GET", *appURL+"/price", nil, &answer) == nil {
			break
		}
	}
	kit.Always("prices-come-back", answer.Cents > 0, "the last price was %d cents", answer.Cents)
	return nil
}
