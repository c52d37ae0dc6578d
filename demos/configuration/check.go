package main

import (
	"context"
	"net/http"
	"sync"
	"time"

	"demos/kit"
)

var user = kit.Client{Timeout: 300 * time.Millisecond}

// valuesOf gives each revision values of its own. Those of every third one are invalid.
func valuesOf(number int64) limits {
	if number%3 == 0 {
		return limits{MaxOrders: int(500 + number)}
	}
	return limits{MaxOrders: int(500 + number), PageSize: int(20 + number)}
}

func publishNext(ctx context.Context) (int64, error) {
	var latest revision
	if err := user.Call(ctx, "GET", *centreURL+"/settings", nil, &latest); err != nil {
		return 0, err
	}
	next := revision{Number: latest.Number + 1, Values: valuesOf(latest.Number + 1)}
	return next.Number, user.Call(ctx, "PUT", *centreURL+"/settings", next, nil)
}

// check publishes revisions while customers order. The scenario's faults begin only when the
// first revision has worked for a while.
func check(ctx context.Context) error {
	var customers sync.WaitGroup
	for _, shop := range *shopURLs {
		customers.Go(func() { keepOrdering(ctx, shop) })
	}
	for {
		_, err := publishNext(ctx)
		kit.Sometimes("the-centre-is-out-of-reach", err != nil && ctx.Err() == nil)
		if !kit.Sleep(ctx, 600*time.Millisecond) {
			customers.Wait()
			return nil
		}
	}
}

func keepOrdering(ctx context.Context, shop string) {
	hasWorked := false
	for kit.Sleep(ctx, 200*time.Millisecond) {
		var used revision
		err := user.Call(ctx, "POST", shop+"/orders", nil, &used)
		if hasWorked {
			hasNone := kit.Code(err) == http.StatusServiceUnavailable
			kit.Always("a-shop-has-settings", !hasNone, "%s: %v", shop, err)
		}
		if err == nil {
			hasWorked = true
			isRight := used.Values == valuesOf(used.Number) && used.Values.PageSize > 0
			kit.Always("settings-are-whole-and-valid", isRight, "%s uses %v", shop, used)
		}
	}
}

// audit publishes one more valid revision, which each shop must use within a second.
func audit(ctx context.Context) error {
	number, err := publishNext(ctx)
	if err == nil && valuesOf(number).PageSize == 0 {
		number, err = publishNext(ctx)
	}
	if err != nil {
		return err
	}
	kit.Sleep(ctx, time.Second)
	for _, shop := range *shopURLs {
		var used revision
		if err := user.Call(ctx, "POST", shop+"/orders", nil, &used); err != nil {
			return err
		}
		kit.Always("a-change-arrives", used.Number == number,
			"%s uses revision %d, and the latest is %d", shop, used.Number, number)
	}
	return nil
}
