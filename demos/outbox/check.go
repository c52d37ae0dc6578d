package main

import (
	"context"
	"fmt"
	"slices"
	"time"

	"demos/kit"
)

// load places one order after the other, and repeats each request until it succeeds.
func load(ctx context.Context) error {
	client := kit.Client{Timeout: 500 * time.Millisecond}
	for number := 1; kit.Sleep(ctx, 100*time.Millisecond); {
		err := client.Call(ctx, "PUT", fmt.Sprintf("%s/orders/order-%d", *shopURL, number), nil, nil)
		kit.Sometimes("an-order-is-repeated", err != nil && ctx.Err() == nil)
		if err == nil {
			number++
		}
	}
	return nil
}

// audit compares the orders with the parcels, once the relay has had time to catch up.
func audit(ctx context.Context) error {
	orders, parcels, err := list(ctx, *shopURL, *warehouseURL)
	// The first request may meet a connection that a fault has broken.
	for tries := 1; err != nil && tries < 5 && kit.Sleep(ctx, 100*time.Millisecond); tries++ {
		orders, parcels, err = list(ctx, *shopURL, *warehouseURL)
	}
	if err != nil {
		return err
	}
	// load has placed its orders in turn, so no number may be missing, and the first must be there.
	for number := 1; number <= max(len(orders), 1); number++ {
		id := fmt.Sprint("order-", number)
		kit.Always("orders-are-stored", slices.Contains(orders, id),
			"%s must be among the %d orders", id, len(orders))
	}
	packed := map[string]int{}
	for _, order := range parcels {
		packed[order]++
	}
	for _, order := range orders {
		kit.Always("no-event-is-lost", packed[order] >= 1, "%s has %d parcels", order, packed[order])
		kit.Always("packed-only-once", packed[order] <= 1, "%s has %d parcels", order, packed[order])
		delete(packed, order)
	}
	kit.Always("no-parcel-without-order", len(packed) == 0, "parcels without an order: %v", packed)
	return nil
}

func list(ctx context.Context, shop, warehouse string) (orders, parcels []string, err error) {
	client := kit.Client{Timeout: time.Second}
	if err := client.Call(ctx, "GET", shop+"/orders", nil, &orders); err != nil {
		return nil, nil, fmt.Errorf("list the orders: %w", err)
	}
	if err := client.Call(ctx, "GET", warehouse+"/parcels", nil, &parcels); err != nil {
		return nil, nil, fmt.Errorf("list the parcels: %w", err)
	}
	return orders, parcels, nil
}
