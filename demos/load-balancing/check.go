package main

import (
	"context"
	"maps"
	"net/http"
	"slices"
	"time"

	"demos/kit"
)

var customer = kit.Client{Timeout: 400 * time.Millisecond}

// load asks the shop for prices. If the shop has no instance left, it asks them itself.
func load(ctx context.Context) error {
	instances := *pricesURLs
	for round := 0; kit.Sleep(ctx, 120*time.Millisecond); round++ {
		err := customer.Call(ctx, "GET", *shopURL+"/price", nil, nil)
		kit.Sometimes("an-instance-fails-a-request", kit.Code(err) == http.StatusBadGateway)
		isRefused := kit.Code(err) == http.StatusServiceUnavailable
		isNeedless := isRefused && anyAnswers(ctx, instances, "/price")
		kit.Always("no-needless-refusal", !isNeedless,
			"the shop says %v, but an instance answers", err)
		if err == nil && round%9 == 0 {
			noneIsReady := !anyAnswers(ctx, instances, "/healthz") && ctx.Err() == nil
			kit.Sometimes("served-while-all-probes-fail", noneIsReady)
		}
	}
	return nil
}

func anyAnswers(ctx context.Context, instances []string, path string) bool {
	client := kit.Client{Timeout: 100 * time.Millisecond}
	return slices.ContainsFunc(instances, func(instance string) bool {
		return client.Call(ctx, "GET", instance+path, nil, nil) == nil
	})
}

// audit runs after the faults. Each instance must get requests again, and one that then
// deadlocks must lose them.
func audit(ctx context.Context) error {
	instances := *pricesURLs
	used := map[string]bool{}
	// That is enough for an instance to pass its probes, and then for chance not to miss it.
	for tries := 0; tries < 60 && len(used) < len(instances); tries++ {
		kit.Sleep(ctx, *interval/30)
		var answer quote
		if customer.Call(ctx, "GET", *shopURL+"/price", nil, &answer) == nil {
			used[answer.Instance] = true
		}
	}
	kit.Always("every-instance-is-used", len(used) == len(instances),
		"after the faults, only %v get requests", slices.Sorted(maps.Keys(used)))

	if err := customer.Call(ctx, "PUT", instances[0]+"/deadlock", nil, nil); err != nil {
		return err
	}
	kit.Sleep(ctx, (fall+1)**interval)
	var err error
	for tries := 0; tries < 10 && err == nil; tries++ {
		err = customer.Call(ctx, "GET", *shopURL+"/price", nil, nil)
	}
	kit.Always("a-hung-instance-is-taken-out", err == nil, "a request has ended with %v", err)
	return customer.Call(ctx, "DELETE", instances[0]+"/deadlock", nil, nil)
}
