package main

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"demos/kit"
)

// patience is how long the last addition may take, when the faults are over.
const patience = 2 * time.Second

// check lets each worker add points. Each confirmed addition must have made a total of its own.
func check(ctx context.Context) error {
	client := kit.Client{Timeout: time.Second}
	faultsEnd := time.Now().Add(*checkFor)
	waiting, giveUp := context.WithDeadline(ctx, faultsEnd.Add(patience))
	defer giveUp()

	var totals sync.Map
	var sent, confirmed atomic.Int64
	var customers sync.WaitGroup
	for _, worker := range *workerURLs {
		customers.Go(func() {
			isDone := false
			for !isDone && kit.Sleep(waiting, 100*time.Millisecond) {
				var total int
				sent.Add(1)
				if client.Call(waiting, "POST", worker+"/additions", nil, &total) != nil {
					continue
				}
				confirmed.Add(1)
				other, isRepeated := totals.Swap(total, worker)
				kit.Always("no-addition-is-lost", !isRepeated,
					"%v and then %s have both raised the points to %d", other, worker, total)
				isDone = time.Now().After(faultsEnd)
			}
			if ctx.Err() == nil {
				kit.Always("every-worker-gets-a-turn", isDone, "%s adds nothing any more", worker)
			}
		})
	}
	customers.Wait()

	var stored summary
	if err := client.Call(ctx, "GET", *storageURL+"/points", nil, &stored); err != nil {
		return err
	}
	// An addition that has failed may have been stored all the same.
	points := int64(stored.Points)
	kit.Always("no-addition-is-lost", points >= confirmed.Load(),
		"%d points after %d confirmed additions", points, confirmed.Load())
	kit.Always("no-point-is-invented", points <= sent.Load(),
		"%d points after %d requests", points, sent.Load())
	kit.Sometimes("a-late-request-is-rejected", stored.Rejected > 0)
	return nil
}
