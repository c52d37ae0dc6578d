package main

import (
	"context"
	"strings"
	"sync"
	"time"

	"demos/kit"
)

const checkTime = 3500 * time.Millisecond

// check asks each generator for one ID after the other. A duplicate needs a millisecond that is
// used twice, which is luck. An ID that is lower than the one before shows the same bug each time.
func check(ctx context.Context) error {
	var seen sync.Map
	var clients sync.WaitGroup
	for server := range strings.SplitSeq(*servers, ",") {
		clients.Go(func() { ask(ctx, server, &seen) })
	}
	clients.Wait()
	return nil
}

func ask(ctx context.Context, server string, seen *sync.Map) {
	client := kit.Client{Timeout: 300 * time.Millisecond}
	last := answer{ID: -1}
	var err error
	end := time.Now().Add(checkTime)
	for time.Now().Before(end) && kit.Sleep(ctx, 50*time.Millisecond) {
		var got answer
		if err = client.Call(ctx, "POST", server+"/ids", nil, &got); err != nil {
			continue
		}
		_, isDuplicate := seen.LoadOrStore(got.ID, true)
		kit.Always("no-id-repeats", !isDuplicate, "%s has issued %v", server, got.ID)
		kit.Always("ids-ascend", got.ID > last.ID,
			"%s has issued %v after %v", server, got.ID, last.ID)
		isBehind := got.Clock < last.Clock
		kit.Sometimes("a-clock-steps-back", isBehind && !got.First)
		kit.Sometimes("a-restart-finds-its-clock-behind", isBehind && got.First)
		last = got
	}
	kit.Always("ids-are-issued-again", err == nil, "the last request to %s: %v", server, err)
}
