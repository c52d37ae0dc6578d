package main

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"demos/kit"
)

// patience is how long a new block may take, when the faults are over.
const patience = 2500 * time.Millisecond

// check compares the ledgers of the honest validators, until each has grown after the faults.
func check(ctx context.Context) error {
	honest := strings.Split(*members, ",")
	faultsEnd := time.Now().Add(*quiet)
	ctx, giveUp := context.WithDeadline(ctx, faultsEnd.Add(patience))
	defer giveUp()

	var blocks sync.Map
	var readers sync.WaitGroup
	for _, member := range honest {
		readers.Go(func() {
			before := -1 // its length at the first look after the faults
			hasGrown := false
			for !hasGrown && kit.Sleep(ctx, 400*time.Millisecond) {
				got, err := ledgerOf(ctx, member)
				if err != nil {
					continue
				}
				for height, block := range got.Blocks {
					first, _ := blocks.LoadOrStore(height, block)
					kit.Always("no-fork", block == first,
						"%s has %q, and another %q", member, block, first)
				}
				for _, convicted := range got.Convicted {
					isLiar := !slices.Contains(honest, convicted)
					kit.Always("only-liars-are-convicted", isLiar,
						"%s blames %s", member, convicted)
				}
				kit.Sometimes("the-liar-is-convicted", len(got.Convicted) > 0)
				if before < 0 && time.Now().After(faultsEnd) {
					before = len(got.Blocks)
				}
				hasGrown = before >= 0 && len(got.Blocks) > before
			}
			kit.Always("the-ledger-grows", hasGrown, "%s stays at %d blocks", member, before)
		})
	}
	readers.Wait()
	return nil
}
