package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"time"

	"demos/kit"
)

// tour keeps each request waiting in the store, and counts the instances meanwhile.
func tour(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	arrived := make(chan struct{}, 9)
	proceed := make(chan struct{}, 9)
	store := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		arrived <- struct{}{}
		select {
		case <-proceed:
		case <-r.Context().Done():
		}
	}))
	defer store.Close()
	routes, stop, err := startPlatform(store.URL, time.Minute)
	if err != nil {
		return err
	}
	platform := httptest.NewServer(routes)
	defer platform.Close()
	defer stop()
	var client kit.Client
	count := func() (instances int) {
		err = errors.Join(err, client.Call(ctx, "GET", platform.URL+"/instances", nil, &instances))
		return instances
	}

	fmt.Println("Instances before the first request:", count())
	for _, callers := range []int{1, 9} {
		fmt.Printf("Requests that come at once: %d.\n", callers)
		answers := make(chan error, callers)
		for range callers {
			go func() { answers <- client.Call(ctx, "PUT", platform.URL+"/reports/a", nil, nil) }()
		}
		for range callers {
			select {
			case <-arrived:
			case <-ctx.Done():
				return ctx.Err()
			}
		}
		fmt.Println("  instances while they are served:", count())
		for range callers {
			proceed <- struct{}{}
		}
		for range callers {
			err = errors.Join(err, <-answers)
		}
		fmt.Println("  all have succeeded:", err == nil)
	}
	for count() > 0 && kit.Sleep(ctx, 50*time.Millisecond) {
	}
	fmt.Println("Instances after a quiet time:", count())
	return err
}
