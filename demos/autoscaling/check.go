package main

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"demos/kit"
)

// The timeout allows for a cold start.
var user = kit.Client{Timeout: time.Second}

// check asks for reports in a burst, then with two callers, and then not at all. When it is
// stopped, it looks in the store for each report that the platform has confirmed.
func check(ctx context.Context) error {
	var confirmed []string
	for round := 0; ctx.Err() == nil; round++ {
		callers := []int{5, 2, 2, 2, 0}[round%5]
		confirmed = append(confirmed, askTogether(ctx, fmt.Sprint("round", round), callers)...)
		kit.Sleep(ctx, 20*time.Millisecond)
		if callers == 0 {
			kit.Sleep(ctx, 500*time.Millisecond)
		}
	}

	// Work that is still going on gets time to finish.
	time.Sleep(500 * time.Millisecond)
	var stored []string
	list := func() error {
		return user.Call(context.WithoutCancel(ctx), "GET", *storeURL+"/reports", nil, &stored)
	}
	err := list()
	// The store may still be starting.
	for tries := 1; err != nil && tries < 8; tries++ {
		time.Sleep(200 * time.Millisecond)
		err = list()
	}
	if err != nil {
		return fmt.Errorf("list the reports: %w", err)
	}
	for _, id := range confirmed {
		kit.Always("a-confirmed-report-is-stored", slices.Contains(stored, id), "report %s", id)
	}
	return nil
}

func askTogether(ctx context.Context, name string, callers int) (confirmed []string) {
	var mu sync.Mutex
	var requests sync.WaitGroup
	for caller := range callers {
		requests.Go(func() {
			id := fmt.Sprint(name, "-", caller)
			err := user.Call(ctx, "PUT", *platformURL+"/reports/"+id, nil, nil)
			// Faults strike the platform together with its instances, and so cause no 502.
			isCutOff := kit.Code(err) == http.StatusBadGateway
			kit.Always("no-request-is-cut-off", !isCutOff, "report %s: %v", id, err)
			kit.Sometimes("the-store-fails", kit.Code(err) == http.StatusServiceUnavailable)
			if err == nil {
				mu.Lock()
				defer mu.Unlock()
				confirmed = append(confirmed, id)
			}
		})
	}
	requests.Wait()
	return confirmed
}

// audit demands that the idle service has no instance, and still serves a whole burst.
func audit(ctx context.Context) error {
	var idle, busy int
	if err := user.Call(ctx, "GET", *platformURL+"/instances", nil, &idle); err != nil {
		return err
	}
	kit.Always("idle-means-no-instance", idle == 0, "%d instances", idle)
	served := len(askTogether(ctx, "last", 7))
	kit.Always("a-cold-request-is-held", served == 7, "%d of 7 were served", served)
	if err := user.Call(ctx, "GET", *platformURL+"/instances", nil, &busy); err != nil {
		return err
	}
	kit.Always("a-burst-scales-to-the-maximum", busy == maxInstances, "%d instances", busy)
	return nil
}
