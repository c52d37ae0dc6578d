package main

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"time"

	"demos/kit"
	"demos/kit/postgres"
)

// tour places an order while the warehouse is down, and then loses an answer of the warehouse.
func tour(ctx context.Context) error {
	db, drop, err := postgres.Scratch(ctx, shopTables+warehouseTables)
	if err != nil {
		return err
	}
	defer drop()

	var isDown, losesAnswers atomic.Bool
	routes := warehouse{db}.routes()
	warehouseServer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case isDown.Load():
			http.Error(w, "the warehouse is down", http.StatusServiceUnavailable)
		case losesAnswers.Load():
			routes.ServeHTTP(httptest.NewRecorder(), r)
			http.Error(w, "the answer is lost", http.StatusGatewayTimeout)
		default:
			routes.ServeHTTP(w, r)
		}
	}))
	defer warehouseServer.Close()
	s := shop{db, warehouseServer.URL}
	shopServer := httptest.NewServer(s.routes())
	defer shopServer.Close()
	client := kit.Client{Timeout: 5 * time.Second}
	flush := func() {
		published, err := s.relay().Flush(ctx)
		fmt.Printf("  the relay: %d published, failed: %t\n", published, err != nil)
	}

	fmt.Println("The warehouse is down, and a customer places order-1.")
	isDown.Store(true)
	if err := client.Call(ctx, "PUT", shopServer.URL+"/orders/order-1", nil, nil); err != nil {
		fmt.Println("  the shop:", err)
	}
	flush()
	fmt.Println("The warehouse is back, but its answers get lost.")
	isDown.Store(false)
	losesAnswers.Store(true)
	flush()
	fmt.Println("All is well again.")
	losesAnswers.Store(false)
	flush()

	orders, parcels, err := list(ctx, shopServer.URL, warehouseServer.URL)
	if err != nil {
		return err
	}
	fmt.Println("Orders:", orders, "Parcels:", parcels)
	return nil
}
