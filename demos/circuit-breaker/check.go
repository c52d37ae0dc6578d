package main

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"sync"
	"time"

	"demos/kit"
)

// visitors is the size of a group. So many bad calls in a row must open the breaker.
const visitors = window / 2

// visit sends one group of visitors after the other. Once enough of them in a row have met failed
// or slow reviews, only one in each cooldown may meet them, until a call is good again.
func visit(ctx context.Context) error {
	var (
		process string
		bad     int       // calls in a row
		probes  int       // calls since the breaker had to be open
		openBy  time.Time // when it had to be open
	)
	for kit.Sleep(ctx, 150*time.Millisecond) {
		pages, err := group(ctx)
		kit.Sometimes("a-call-is-held-back", slices.ContainsFunc(pages, isHeldBack))
		isGood := slices.ContainsFunc(pages, hasQuickReviews)
		kit.Sometimes("a-probe-is-good", isGood && bad >= visitors)
		// A lost answer may hide a good call, and a shop that restarts has a new breaker.
		isNew := slices.ContainsFunc(pages, func(p page) bool { return p.Process != process })
		if isGood || err != nil || isNew {
			process = pages[0].Process
			bad = 0
			probes = 0
			continue
		}
		calls := len(slices.DeleteFunc(pages, isHeldBack))
		if bad < visitors {
			bad += calls
			openBy = time.Now()
			continue
		}
		probes += calls
		kit.Sometimes("a-probe-is-bad", calls > 0)
		elapsed := time.Since(openBy)
		kit.Always("bad-calls-stop", probes <= 1+int(elapsed/cooldown),
			"after %d bad calls in a row, %d more were made in %v",
			bad, probes, elapsed.Round(time.Millisecond))
	}
	return nil
}

// audit demands that the breaker closes: a whole group gets its reviews.
func audit(ctx context.Context) error {
	isBack := false
	for tries := 0; !isBack && tries < 8 && kit.Sleep(ctx, 200*time.Millisecond); tries++ {
		pages, _ := group(ctx)
		isBack = len(slices.DeleteFunc(pages, hasQuickReviews)) == 0
	}
	kit.Always("reviews-come-back", isBack, "the last group of visitors got reviews: %t", isBack)
	return nil
}

// group loads pages at the same time, and waits for all of them, so that groups never overlap.
func group(ctx context.Context) ([]page, error) {
	// On a reused connection, net/http would hide a lost answer by asking again.
	client := kit.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	pages := make([]page, visitors)
	errs := make([]error, visitors)
	var all sync.WaitGroup
	for i := range visitors {
		all.Go(func() { errs[i] = client.Call(ctx, "GET", *shopURL+"/product", nil, &pages[i]) })
	}
	all.Wait()
	return pages, errors.Join(errs...)
}

func isHeldBack(p page) bool { return p.HeldBack }

func hasQuickReviews(p page) bool {
	return len(p.Reviews) > 0 && p.WaitedMs < slowCall.Milliseconds()
}
