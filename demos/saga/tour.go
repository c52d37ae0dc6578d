package main

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"time"

	"demos/kit"
	"demos/kit/postgres"
	"demos/saga/saga"
)

// tour places an order that completes, one that is refused, and one whose charge is unknown.
func tour(ctx context.Context) error {
	db, drop, err := postgres.Scratch(ctx, saga.Table+servicesTables)
	if err != nil {
		return err
	}
	defer drop()

	var losesAnswer atomic.Bool
	routes := services{db}.routes()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if losesAnswer.Swap(false) {
			routes.ServeHTTP(httptest.NewRecorder(), r)
			http.Error(w, "the answer is lost", http.StatusGatewayTimeout)
			return
		}
		routes.ServeHTTP(w, r)
	}))
	defer server.Close()
	// Without patience, a saga gives up at its first unknown step.
	config := saga.Config{Steps: steps(server.URL), Timeout: time.Minute, Retry: time.Minute}
	sagas, err := saga.New(db, config)
	if err != nil {
		return err
	}
	shopServer := httptest.NewServer(shop{db, sagas}.routes())
	defer shopServer.Close()

	for _, scene := range []struct {
		story, id, day string
		losesAnswer    bool
	}{
		{"A customer orders a book for Monday.", "order-1", "monday", false},
		{"The courier refuses to deliver on Sunday.", "order-2", "sunday", false},
		{"The bank charges, but its answer is lost.", "order-3", "monday", true},
	} {
		fmt.Println(scene.story)
		losesAnswer.Store(scene.losesAnswer)
		var client kit.Client
		var status saga.Status
		url := fmt.Sprintf("%s/orders/%s?day=%s", shopServer.URL, scene.id, scene.day)
		if err := client.Call(ctx, "PUT", url, nil, &status); err != nil {
			return err
		}
		var ledger []entry
		if err := client.Call(ctx, "GET", server.URL+"/ledger", nil, &ledger); err != nil {
			return err
		}
		var changes []string
		for _, line := range ledger {
			if line.Order == scene.id {
				changes = append(changes, fmt.Sprintf("%s %+d", line.Step, line.Change))
			}
		}
		fmt.Printf("  booked: %s\n  %s: %s\n", strings.Join(changes, ", "), scene.id, status)
	}
	return nil
}
