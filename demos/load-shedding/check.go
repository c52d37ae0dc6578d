package main

import (
	"context"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"demos/kit"
)

// maxAhead is how many turns a user may have to wait: about 300 ms of a healthy search. The check
// counts turns and not seconds, because a frozen search is late through no fault of its code.
const maxAhead = 6

// This user is patient, so the check also sees the answers that a real one would have missed.
var user = kit.Client{Timeout: 5 * time.Second}

// load searches at a steady rate, however slow the answers are. By default that is below the
// capacity, so only a fault causes an overload.
func load(ctx context.Context) error {
	var all sync.WaitGroup
	defer all.Wait()
	for kit.Sleep(ctx, *every) {
		all.Go(func() {
			var answer result
			err := user.Call(ctx, "GET", *searchURL+"/search", nil, &answer)
			kit.Sometimes("a-request-is-shed", kit.Code(err) == http.StatusServiceUnavailable)
			if err == nil {
				kit.Sometimes("a-request-queues", answer.Ahead > 0)
				kit.Always("the-queue-stays-short", answer.Ahead <= maxAhead,
					"a request was served after it had waited for %d others", answer.Ahead)
			}
		})
	}
	return nil
}

// audit demands that the search sheds nothing of a burst for which it has room.
func audit(ctx context.Context) error {
	const burst = 1 + queue
	var served atomic.Int64
	for tries := 0; tries < 4 && kit.Sleep(ctx, 200*time.Millisecond); tries++ {
		served.Store(0)
		var all sync.WaitGroup
		for range burst {
			all.Go(func() {
				var answer result
				err := user.Call(ctx, "GET", *searchURL+"/search", nil, &answer)
				if err == nil && len(answer.Hits) > 0 {
					served.Add(1)
				}
			})
		}
		all.Wait()
		if served.Load() == burst {
			break
		}
	}
	kit.Always("a-small-burst-is-served", served.Load() == burst,
		"%d of %d requests were served", served.Load(), burst)
	return nil
}
