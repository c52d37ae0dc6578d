package main

import (
	"context"
	"math"
	"time"

	"demos/automatic-repair/repair"
	"demos/kit"
)

// restartLimit is how many restarts the whole shop may have in ten minutes.
const restartLimit = 2

func runRunbook(ctx context.Context) error {
	client := kit.Client{Timeout: 150 * time.Millisecond}
	runbook, err := newRunbook(client, *shopURLs, *file)
	if err != nil {
		return err
	}
	runbook.Run(ctx, 400*time.Millisecond)
	return nil
}

func newRunbook(client kit.Client, shops []string, path string) (*repair.Runbook, error) {
	guard := &repair.Guard{
		Limit:  restartLimit,
		Window: 10 * time.Minute,
		Save:   func(record []repair.Action) error { return kit.WriteFile(path, record) },
	}
	if err := kit.ReadFile(path, &guard.Record); err != nil {
		return nil, err
	}
	if *noLimit {
		// A mistake: a cause that all instances share now restarts them all.
		guard.Limit = math.MaxInt
	}
	return &repair.Runbook{
		Targets: shops,
		Check: func(ctx context.Context, shop string) error {
			return client.Call(ctx, "GET", shop+"/health", nil, nil)
		},
		Repair: func(ctx context.Context, shop string) error {
			return client.Call(ctx, "POST", shop+"/restart", nil, nil)
		},
		// One failed check is enough here, so that even a short fault misleads the runbook.
		Failures: 1,
		Cooldown: time.Second,
		Guard:    guard,
	}, nil
}
