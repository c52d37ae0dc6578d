package main

import (
	"context"
	"errors"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"demos/kit"
)

// maxRefusals allows for a burst of pages after a fault, which may take all workers for a moment.
const maxRefusals = 1

var user = kit.Client{Timeout: 2 * time.Second}

// load asks for 20 product pages a second, however slow they are, while one customer pays.
func load(ctx context.Context) error {
	var all sync.WaitGroup
	defer all.Wait()
	all.Go(func() { pay(ctx) })
	for kit.Sleep(ctx, 50*time.Millisecond) {
		all.Go(func() {
			var p page
			err := user.Call(ctx, "GET", *shopURL+"/product", nil, &p)
			kit.Sometimes("a-page-falls-back", err == nil && len(p.Recommendations) == 0)
		})
	}
	return nil
}

// pay counts only the shop's own refusals. A shop that is down or frozen gives no answer at all,
// and no bulkhead could help that.
func pay(ctx context.Context) {
	refusals := 0
	for kit.Sleep(ctx, 100*time.Millisecond) {
		err := user.Call(ctx, "POST", *shopURL+"/checkout", nil, nil)
		kit.Sometimes("a-customer-pays", err == nil)
		if err == nil {
			refusals = 0
		} else if kit.Code(err) == http.StatusServiceUnavailable {
			refusals++
		}
		kit.Always("checkout-gets-a-worker", refusals <= maxRefusals,
			"%d checkouts in a row found no free worker", refusals)
	}
}

// audit demands that as many pages as there are slots get recommendations at the same time.
func audit(ctx context.Context) error {
	if *slots < 1 {
		return errors.New("-slots must be at least 1")
	}
	var whole atomic.Int64
	want := int64(*slots)
	for tries := 0; tries < 8 && kit.Sleep(ctx, 200*time.Millisecond); tries++ {
		whole.Store(0)
		var all sync.WaitGroup
		for range want {
			all.Go(func() {
				var p page
				err := user.Call(ctx, "GET", *shopURL+"/product", nil, &p)
				if err == nil && len(p.Recommendations) > 0 {
					whole.Add(1)
				}
			})
		}
		all.Wait()
		if whole.Load() == want {
			break
		}
	}
	kit.Always("no-slot-is-lost", whole.Load() == want,
		"%d of %d pages got recommendations", whole.Load(), want)
	return nil
}
