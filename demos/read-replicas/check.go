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
		saved := 0
		for number := 1; kit.Sleep(ctx, 150*time.Millisecond); number++ {
			if got, err := ann.save(ctx, fmt.Sprint("city-", number)); err == nil {
				saved = got.Version
			}
			got, err := ann.show(ctx)
			if err != nil {
				continue
			}
			kit.Always("read-your-writes", got.Version >= saved,
				"Ann has saved version %d, and the %s shows %d", saved, got.Server, got.Version)
			kit.Sometimes("the-primary-stands-in", got.Server == "primary")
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
	kit.Always("the-replica-serves-again", got.Server == "replica" && got.Version >= saved.Version,
		"Ann has saved version %d, and then got %+v, with the error %v", saved.Version, got, err)
	return nil
}
