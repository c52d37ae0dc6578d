package main

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"demos/kit"
	"demos/saga/saga"
)

// load places orders, each third for a day that the courier refuses. It repeats a request until
// the shop has answered, and leaves an order that has not ended to the shop's worker.
func load(ctx context.Context) error {
	client := kit.Client{Timeout: time.Second}
	for number := 0; ctx.Err() == nil; kit.Sleep(ctx, 150*time.Millisecond) {
		day := []string{"monday", "sunday", "monday"}[number%3]
		url := fmt.Sprintf("%s/orders/order-%d?day=%s", *shopURL, number+1, day)
		var status saga.Status
		if client.Call(ctx, "PUT", url, nil, &status) == nil {
			kit.Sometimes("an-order-is-left-to-the-worker", !status.Ended())
			number++
		}
	}
	return nil
}

// audit compares the status of each order with what the participants have booked for it.
func audit(ctx context.Context) error {
	orders, ledger, err := readWhenEnded(ctx)
	if err != nil {
		return err
	}
	booked := map[string]map[string]int{}
	for _, line := range ledger {
		if booked[line.Order] == nil {
			booked[line.Order] = map[string]int{}
		}
		booked[line.Order][line.Step] += line.Change
	}
	all := map[string]int{"charge": -25, "stock": -1, "delivery": -1, "handover": -1}
	completed := 0
	for _, o := range orders {
		net := booked[o.ID]
		delete(booked, o.ID)
		wasTouched := len(net) > 0
		maps.DeleteFunc(net, func(_ string, change int) bool { return change == 0 })
		kit.Always("each-saga-ends", o.Status.Ended(), "%s is still %s", o.ID, o.Status)
		switch o.Status {
		case saga.Completed:
			completed++
			kit.Always("all-or-nothing", maps.Equal(net, all), "%s is completed with %v", o.ID, net)
		case saga.RolledBack:
			kit.Always("all-or-nothing", len(net) == 0, "%s is rolled back with %v", o.ID, net)
			// Nobody refuses an order for Monday, so the shop has given up a step.
			kit.Sometimes("an-unknown-step-is-given-up", o.Day == "monday" && wasTouched)
		}
	}
	kit.Always("no-step-without-order", len(booked) == 0, "booked without an order: %v", booked)
	kit.Always("orders-complete", completed > 0, "%d of %d completed", completed, len(orders))
	return nil
}

// readWhenEnded gives the worker, and connections that a fault has broken, a few more seconds.
func readWhenEnded(ctx context.Context) (orders []order, ledger []entry, err error) {
	client := kit.Client{Timeout: time.Second}
	isOpen := func(o order) bool { return !o.Status.Ended() }
	for giveUp := time.Now().Add(4 * time.Second); ; {
		if err = client.Call(ctx, "GET", *shopURL+"/orders", nil, &orders); err == nil {
			err = client.Call(ctx, "GET", *servicesURL+"/ledger", nil, &ledger)
		}
		isDone := err == nil && !slices.ContainsFunc(orders, isOpen)
		if isDone || time.Now().After(giveUp) || !kit.Sleep(ctx, 300*time.Millisecond) {
			return orders, ledger, err
		}
	}
}
