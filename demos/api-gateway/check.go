package main

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"

	"demos/kit"
)

const patience = 400 * time.Millisecond

// Alice has logged in, but claims to be somebody else.
var alice = kit.Client{
	Timeout: patience,
	Header:  http.Header{"Authorization": {aliceToken}, "X-User": {"bob"}},
}

// load plays Alice, who sends each order once, and the shop, which calls through its sidecar.
func load(ctx context.Context) error {
	var users sync.WaitGroup
	users.Go(func() {
		for number := 1; kit.Sleep(ctx, 180*time.Millisecond); number++ {
			err := order(ctx, fmt.Sprint("item-", number))
			kit.Sometimes("an-order-is-late", kit.Code(err) == http.StatusGatewayTimeout)
		}
	})
	shop := through(*sidecarURL, patience)
	for kit.Sleep(ctx, 180*time.Millisecond) {
		err := shop.Call(ctx, "GET", "http://prices/prices/tea", nil, nil)
		kit.Always("a-route-is-never-lost", kit.Code(err) != http.StatusNotFound,
			"a call of prices has ended with %v", err)
		// A sidecar that has restarted says 503 until it hears from the control plane.
		kit.Sometimes("a-sidecar-waits-for-routes", kit.Code(err) == http.StatusServiceUnavailable)
	}
	users.Wait()
	return nil
}

func order(ctx context.Context, item string) error {
	var got receipt
	err := alice.Call(ctx, "POST", *gatewayURL+"/orders?item="+item, nil, &got)
	if err == nil {
		kit.Always("the-user-is-authentic", got.User == "alice", "%s is for %q", item, got.User)
	}
	return err
}

// audit runs after the faults.
func audit(ctx context.Context) error {
	instances := strings.Split(*backends, ",")
	if err := auditOrders(ctx, instances); err != nil {
		return err
	}

	// From here on the first instance hangs. Two requests in a row give each instance a turn.
	hang := "http://" + instances[0] + "/admin/delay/1h"
	if err := alice.Call(ctx, "PUT", hang, nil, nil); err != nil {
		return err
	}
	for range 2 {
		err := alice.Call(ctx, "GET", *gatewayURL+"/prices/tea", nil, nil)
		kit.Always("a-hung-instance-is-hedged", err == nil, "a read has ended with %v", err)
	}

	// If that is the only instance on its list, the sidecar must time out.
	if err := alice.Call(ctx, "PUT", *controlURL+"/instances", instances[:1], nil); err != nil {
		return err
	}
	shop := through(*sidecarURL, patience)
	var err error
	for tries := 0; tries < 4 && kit.Code(err) != http.StatusGatewayTimeout; tries++ {
		kit.Sleep(ctx, *interval/2)
		err = shop.Call(ctx, "GET", "http://prices/prices/tea", nil, nil)
	}
	kit.Always("a-change-reaches-the-sidecar", kit.Code(err) == http.StatusGatewayTimeout,
		"a call of the hung instance has ended with %v", err)
	return nil
}

func auditOrders(ctx context.Context, instances []string) error {
	// An order may meet an idle connection that a fault has broken, and is then not repeated.
	var last string
	for tries := 1; ; tries++ {
		last = fmt.Sprint("last-", tries)
		err := order(ctx, last)
		if err == nil {
			break
		}
		if tries == 5 {
			return err
		}
	}
	placed := map[string]int{}
	for _, instance := range instances {
		var orders []string
		err := alice.Call(ctx, "GET", "http://"+instance+"/admin/orders", nil, &orders)
		if err != nil {
			return err
		}
		for _, item := range orders {
			placed[item]++
			kit.Always("ordered-only-once", placed[item] == 1,
				"%s has %d orders", item, placed[item])
		}
	}
	kit.Always("an-order-arrives", placed[last] > 0, "%s has %d orders", last, placed[last])
	return nil
}
