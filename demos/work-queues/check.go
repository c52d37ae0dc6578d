package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"demos/kit"
)

const (
	sendTime  = 2500 * time.Millisecond
	auditTime = 4 * time.Second
)

var client = kit.Client{Timeout: 500 * time.Millisecond}

// check sends shipments. Each that the shop has accepted must get its label, except those without
// an address, which must become dead letters.
func check(ctx context.Context) error {
	accepted := map[string]string{}
	end := time.Now().Add(sendTime)
	for number := 1; time.Now().Before(end) && kit.Sleep(ctx, 100*time.Millisecond); number++ {
		id := fmt.Sprintf("shipment-%02d", number)
		address := fmt.Sprintf("street-%d", number)
		if number%10 == 2 {
			address = ""
		}
		if call(ctx, "PUT", "/shipments/"+id+"?address="+address, nil) == nil {
			accepted[id] = address
		}
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	kit.Always("jobs-are-accepted", len(accepted) > 0, "%d were accepted", len(accepted))

	var seen outcome
	var err error
	for end := time.Now().Add(auditTime); kit.Sleep(ctx, 500*time.Millisecond); {
		seen, err = inspect(ctx)
		if (err == nil && seen.covers(accepted)) || time.Now().After(end) {
			break
		}
	}
	if err != nil || ctx.Err() != nil {
		return errors.Join(err, ctx.Err())
	}
	for _, id := range slices.Sorted(maps.Keys(accepted)) {
		if accepted[id] == "" {
			_, isDead := seen.dead[id]
			kit.Always("poison-is-set-aside", isDead, "%s is a dead letter: %t", id, isDead)
			continue
		}
		got := seen.labels[id]
		kit.Always("no-job-is-lost", got.Address == accepted[id],
			"%s has the label %q, want %q", id, got.Address, accepted[id])
		kit.Sometimes("a-job-is-delivered-again", got.Delivery > 1)
	}
	return nil
}

type outcome struct {
	labels map[string]label
	dead   map[string]string
}

func (o outcome) covers(accepted map[string]string) bool {
	for id, address := range accepted {
		_, hasLabel := o.labels[id]
		_, isDead := o.dead[id]
		if !hasLabel && !(isDead && address == "") {
			return false
		}
	}
	return true
}

// inspect also acts as the owner of the dead letters. A long outage can use up the deliveries of
// a good message, so it sends those back.
func inspect(ctx context.Context) (seen outcome, err error) {
	if err := call(ctx, "GET", "/dead-letters", &seen.dead); err != nil {
		return seen, err
	}
	for _, id := range slices.Sorted(maps.Keys(seen.dead)) {
		if seen.dead[id] == "" {
			continue
		}
		if err := call(ctx, "POST", "/dead-letters/"+id+"/redrive", nil); err != nil {
			return seen, err
		}
	}
	err = call(ctx, "GET", "/labels", &seen.labels)
	return seen, err
}

func call(ctx context.Context, method, path string, out any) error {
	return client.Call(ctx, method, *shopURL+path, nil, out)
}
