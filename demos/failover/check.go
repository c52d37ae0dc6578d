package main

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"demos/kit"
)

// check places orders at whichever server takes them. When the faults are over, the primary must
// take one more, and have all that were confirmed.
func check(ctx context.Context) error {
	all := strings.Split(*servers, ",")
	client := kit.Client{Timeout: 300 * time.Millisecond}
	var confirmed []string
	var current, lastPrimary int
	end := time.Now().Add(*loadTime)
	for number := 1; kit.Sleep(ctx, 80*time.Millisecond); number++ {
		if time.Since(end) > 2500*time.Millisecond {
			return fmt.Errorf("no server takes orders, after %d were confirmed", len(confirmed))
		}
		url := "http://" + all[current] + "/orders"
		order := fmt.Sprint("order-", number)
		if client.Call(ctx, "PUT", url+"/"+order, nil, nil) != nil {
			current = (current + 1) % len(all)
			continue
		}
		kit.Sometimes("another-server-takes-over", len(confirmed) > 0 && current != lastPrimary)
		lastPrimary = current
		confirmed = append(confirmed, order)
		if time.Now().Before(end) {
			continue
		}

		// Reads may lag, so only a list that has reached the latest order can show a loss.
		kit.Sleep(ctx, 100*time.Millisecond)
		var stored []string
		if client.Call(ctx, "GET", url, nil, &stored) != nil || !slices.Contains(stored, order) {
			continue
		}
		for _, order := range confirmed {
			isKept := slices.Contains(stored, order)
			kit.Always("no-confirmed-order-is-lost", isKept, "%s was confirmed", order)
		}
		return nil
	}
	return ctx.Err()
}
