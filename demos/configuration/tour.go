package main

import (
	"context"
	"errors"
	"fmt"
	"net/http/httptest"
	"os"

	"demos/kit"
)

// tour publishes a good, an invalid and a harmful revision, and restarts the shop in an outage.
func tour(ctx context.Context) error {
	folder, err := os.MkdirTemp("", "configuration")
	if err != nil {
		return err
	}
	defer os.RemoveAll(folder)
	routes, err := newCentre(folder)
	if err != nil {
		return err
	}
	server := httptest.NewServer(routes)
	defer server.Close()
	var client kit.Client
	s := newShop(client, server.URL, folder)
	order := func() {
		if used, err := s.order(); err != nil {
			fmt.Println("  an order is refused:", err)
		} else {
			fmt.Println("  an order is accepted under revision", used.Number)
		}
	}

	for index, values := range []limits{{500, 20}, {-1, 20}, {0, 20}} {
		next := revision{Number: int64(index + 1), Values: values}
		fmt.Printf("Revision %d has max_orders = %d.\n", next.Number, values.MaxOrders)
		if err := client.Call(ctx, "PUT", server.URL+"/settings", next, nil); err != nil {
			return err
		}
		if err := s.settings.Poll(ctx); err != nil {
			fmt.Println("  the shop:", err)
		}
		order()
		// Two checkpoints stand for the time of trial.
		if err := errors.Join(s.settings.Checkpoint(), s.settings.Checkpoint()); err != nil {
			return err
		}
	}
	fmt.Println("The centre is down, and the shop restarts.")
	server.Close()
	s = newShop(client, server.URL, folder)
	order()
	return nil
}
