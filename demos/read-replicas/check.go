package main

import (
	"context"
	"fmt"
	"sync"
	"time"

	"demos/kit"
)

const patience = 500 * time.Millisecond

// check has two users. Ann saves her address and reloads it, and the courier only reads it.
func check(ctx context.Context) error {
	var users sync.WaitGroup
	users.Go(func() {
		ann := &browser{shop: *shopURL, timeout: patience}
		var saved address
		for number := 1; kit.Sleep(ctx, 150*time.Millisecond); number++ {
			city := fmt.Sprint("city-", number)
			if got, err := ann.save(ctx, city); err == nil {
				saved = address{City: city, Version: got.Version}
			}
			got, err := ann.show(ctx)
			if err != nil {
				continue
			}
			kit.Always("read-your-writes", includes(got, saved.City, saved.Version),
				"Ann has saved %s as version %d, and the %s shows %s as version %d",
				saved.City, saved.Version, got.Server, got.City, got.Version)
			kit.Sometimes("a-read-falls-back-to-the-primary", got.Server == "primary")
		}
	})
	users.Go(func() {
		courier := &browser{shop: *shopURL, timeout: patience}
		seen := 0
		for kit.Sleep(ctx, 150*time.Millisecond) {
			got, err := courier.show(ctx)
			if err != nil {
				continue
			}
			kit.Always("monotonic-reads", got.Version >= seen,
				"the courier has seen version %d, and the %s shows %d",
				seen, got.Server, got.Version)
			seen = got.Version
		}
	})
	users.Wait()
	return nil
}

// includes accepts a later version too, since a write that seemed to fail may have committed.
func includes(got address, city string, version int) bool {
	return got.Version > version || got.Version == version && got.City == city
}

// audit fails a shop that plays safe by always reading from the primary.
func audit(ctx context.Context) error {
	ann := &browser{shop: *shopURL, timeout: patience}
	var saved, got address
	var err error
	// The first requests may meet connections that a fault has broken.
	for tries := 0; tries < 15 && kit.Sleep(ctx, 100*time.Millisecond); tries++ {
		if saved.Version == 0 {
			saved, err = ann.save(ctx, "York")
		} else if got, err = ann.show(ctx); got.Server == "replica" {
			break
		}
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	isServed := got.Server == "replica" && includes(got, "York", saved.Version)
	kit.Always("the-replica-serves-again", isServed,
		"Ann has saved version %d, and then got %+v, with the error %v", saved.Version, got, err)
	return nil
}
