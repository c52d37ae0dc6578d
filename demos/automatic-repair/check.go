package main

import (
	"context"
	"time"

	"demos/kit"
)

// check causes one leak, which must be repaired, and then counts the restarts of all instances.
// The scenario's faults begin after the time that it allows for that repair.
func check(ctx context.Context) error {
	client := kit.Client{Timeout: 300 * time.Millisecond}
	shops := *shopURLs
	if err := client.Call(ctx, "POST", shops[0]+"/leak", nil, nil); err != nil {
		return err
	}
	if !kit.Sleep(ctx, 700*time.Millisecond) {
		return nil
	}
	var first status
	if err := client.Call(ctx, "GET", shops[0]+"/status", nil, &first); err != nil {
		return err
	}
	kit.Always("a-leak-is-repaired", !first.Leaks && first.Restarts > 0,
		"%s leaks: %t, after %d restarts", shops[0], first.Leaks, first.Restarts)

	// An instance that is killed forgets its count, so the total is a lower bound.
	total := first.Restarts
	counted := map[string]int64{first.Process: first.Restarts}
	for kit.Sleep(ctx, 900*time.Millisecond) {
		for _, shop := range shops {
			var now status
			if client.Call(ctx, "GET", shop+"/status", nil, &now) == nil {
				total += now.Restarts - counted[now.Process]
				counted[now.Process] = now.Restarts
			}
		}
		kit.Always("restarts-are-limited", total <= restartLimit, "%d restarts", total)
		kit.Sometimes("a-healthy-instance-is-restarted", total > 1)
	}
	return nil
}
