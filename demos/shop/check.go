package main

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"demos/kit"
	"demos/releases/canary"
	"demos/tracing/tracing"
)

func ask(ctx context.Context, method, path string, out any) error {
	return kit.Client{Timeout: time.Second}.Call(ctx, method, *gatewayURL+path, nil, out)
}

// load lets one customer after the other order a book, and releases the versions in turn.
func load(ctx context.Context) error {
	versions := strings.Split(*releases, ",")
	for number, released := 1, 0; ctx.Err() == nil; number++ {
		if released < len(versions) {
			// The gateway refuses this while the release before it is running.
			path := fmt.Sprintf("/releases/%d/%s", released+1, versions[released])
			if ask(ctx, "PUT", path, nil) == nil {
				released++
			}
		}
		buy(ctx, number)
	}
	return nil
}

// buy repeats a customer's request until it succeeds.
func buy(ctx context.Context, number int) (answer receipt) {
	for begun := time.Now(); kit.Sleep(ctx, *pace); {
		err := ask(ctx, "PUT", orderPath(number), &answer)
		kit.Sometimes("an-order-is-repeated", err != nil && ctx.Err() == nil)
		kit.Always("no-customer-waits-too-long", time.Since(begun) <= *patience,
			"order-%d has taken %v", number, time.Since(begun))
		if err == nil {
			break
		}
	}
	return answer
}

// audit lets more customers order until the release has ended, and then checks the whole shop.
func audit(ctx context.Context) error {
	var all []order
	if err := eventually(ctx, func() error { return ask(ctx, "GET", "/orders", &all) }); err != nil {
		return fmt.Errorf("list the orders: %w", err)
	}
	customers := len(ordersOf(all))
	var state canary.State
	for isOver := false; !isOver && ctx.Err() == nil; {
		customers++
		buy(ctx, customers)
		isOver = ask(ctx, "GET", "/release", &state) == nil && state.Phase != canary.Running
	}
	kit.Always("the-right-version-is-stable", state.Stable == *stable, "%+v", state)
	kit.Sometimes("a-release-is-rolled-back", state.Phase == canary.RolledBack || state.Release > 1)
	// The others have shown that the gateway works again, so this order needs only one request.
	customers++
	last := buy(ctx, customers)

	var left int
	err := eventually(ctx, func() error {
		if err := ask(ctx, "GET", "/orders", &all); err != nil {
			return err
		}
		if i := slices.IndexFunc(all, func(o order) bool { return o.Status == placed }); i >= 0 {
			return fmt.Errorf("%s is still undecided", all[i].ID)
		}
		return ask(ctx, "GET", "/stock", &left)
	})
	kit.Always("each-order-is-decided", err == nil, "%v", err)
	if err == nil {
		checkOrders(all, customers, left)
	}
	err = eventually(ctx, func() error { return checkTrace(ctx, last) })
	kit.Always("a-new-trace-is-whole", err == nil, "%v", err)
	return nil
}

func ordersOf(all []order) map[string][]string {
	ids := map[string][]string{}
	for _, order := range all {
		ids[order.Customer] = append(ids[order.Customer], order.ID)
	}
	return ids
}

// checkOrders relies on the customers' order: each began only when the one before had a receipt.
func checkOrders(all []order, customers, left int) {
	byCustomer := ordersOf(all)
	for number := 1; number <= customers; number++ {
		ids := byCustomer[fmt.Sprint("customer-", number)]
		kit.Always("no-order-is-lost", len(ids) >= 1, "customer-%d has the orders %v", number, ids)
		kit.Always("ordered-only-once", len(ids) <= 1, "customer-%d has the orders %v", number, ids)
	}
	sold := 0
	for _, order := range all {
		if order.Status == confirmed {
			sold++
		}
	}
	kit.Always("the-stock-adds-up", sold+left == *books && sold == min(len(all), *books),
		"of %d books, %d are sold and %d are left, after %d orders", *books, sold, left, len(all))
}

func checkTrace(ctx context.Context, of receipt) error {
	var spans []tracing.Span
	url := collectorURL + "/spans?trace=" + of.Trace
	if err := (kit.Client{Timeout: time.Second}).Call(ctx, "GET", url, nil, &spans); err != nil {
		return err
	}
	for _, service := range []string{"gateway", "orders", "stock"} {
		if !slices.ContainsFunc(spans, func(s tracing.Span) bool { return s.Service == service }) {
			return fmt.Errorf("the trace of %s has no span of %s", of.Order, service)
		}
	}
	return nil
}

// eventually gives the relays and the exporters up to five seconds.
func eventually(ctx context.Context, try func() error) error {
	err := try()
	for end := time.Now().Add(5 * time.Second); err != nil && time.Now().Before(end); err = try() {
		if !kit.Sleep(ctx, 400*time.Millisecond) {
			return ctx.Err()
		}
	}
	return err
}
