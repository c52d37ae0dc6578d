package main

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"time"

	"demos/kit"
)

// tour lets the recommender hang while visitors arrive, and then tries to pay.
func tour(ctx context.Context) error {
	const visitors = 10
	arrived := make(chan struct{}, visitors)
	thaw := make(chan struct{})
	recommender := httptest.NewServer(kit.Handler(func(*http.Request) (any, error) {
		arrived <- struct{}{}
		<-thaw
		return []string{"teapot"}, nil
	}))
	defer recommender.Close()
	s, err := newShop(recommender.URL, time.Minute)
	if err != nil {
		return err
	}
	server := httptest.NewServer(s.routes())
	defer server.Close()

	outcomes := make(chan string, visitors)
	visit := func() {
		var p page
		switch err := (kit.Client{}).Call(ctx, "GET", server.URL+"/product", nil, &p); {
		case err != nil:
			outcomes <- "error"
		case len(p.Recommendations) == 0:
			outcomes <- "plain"
		default:
			outcomes <- "whole"
		}
	}

	fmt.Printf("The recommender hangs, and %d visitors ask a shop of %d workers.\n",
		visitors, workers)
	count := map[string]int{}
	for range visitors {
		go visit()
		select {
		case <-arrived:
			count["waiting"]++
		case outcome := <-outcomes:
			count[outcome]++
		}
	}
	fmt.Printf("  waiting: %d, pages without recommendations: %d, errors: %d\n",
		count["waiting"], count["plain"], count["error"])

	fmt.Println("A customer wants to pay.")
	var receipt string
	if err := (kit.Client{}).Call(ctx, "POST", server.URL+"/checkout", nil, &receipt); err != nil {
		receipt = err.Error()
	}
	fmt.Println("  the shop:", receipt)

	fmt.Println("The recommender answers again.")
	close(thaw)
	for range count["waiting"] {
		count[<-outcomes]++
	}
	fmt.Printf("  pages with recommendations: %d, slots in use: %d\n",
		count["whole"], s.bulkhead.Stats().InUse)
	return nil
}
