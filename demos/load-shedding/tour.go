package main

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"time"

	"demos/kit"
)

// tour sends a burst of requests while the index stalls, and then lets the index go on.
func tour(ctx context.Context) error {
	const users = 30
	thaw := make(chan struct{})
	index := httptest.NewServer(kit.Handler(func(*http.Request) (any, error) {
		<-thaw
		return []string{"kettle"}, nil
	}))
	defer index.Close()
	// No time runs out in the tour, so only the length of the queue decides.
	s, err := newSearch(index.URL, time.Minute)
	if err != nil {
		return err
	}
	s.client.Timeout = time.Minute
	server := httptest.NewServer(s.routes())
	defer server.Close()

	fmt.Printf("The index stalls, and %d users ask a search that has one worker.\n", users)
	errs := make(chan error, users)
	for range users {
		go func() { errs <- kit.Client{}.Call(ctx, "GET", server.URL+"/search", nil, nil) }()
	}
	for len(errs)+s.shedder.Stats().InFlight < users && kit.Sleep(ctx, time.Millisecond) {
		// Some requests are still on their way.
	}
	rejected := len(errs)
	fmt.Printf("  admitted: %d, rejected at once: %d\n", users-rejected, rejected)
	for i := range rejected {
		if err := <-errs; i == 0 {
			fmt.Println("  the search:", err)
		}
	}
	err = kit.Client{}.Call(ctx, "GET", server.URL+"/health", nil, nil)
	fmt.Println("  the health check passes:", err == nil)

	fmt.Println("The index goes on.")
	close(thaw)
	served := 0
	for range users - rejected {
		if <-errs == nil {
			served++
		}
	}
	fmt.Printf("  served: %d, so the last one has waited for %d others\n", served, served-1)
	return nil
}
