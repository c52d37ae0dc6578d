package main

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync/atomic"
	"time"
)

// tour lets one instance hang, and then takes the database away from all.
func tour(ctx context.Context) error {
	slog.SetLogLoggerLevel(slog.LevelError)
	var dbIsDown, hangsOnce atomic.Bool
	db := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if dbIsDown.Load() {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	}))
	defer db.Close()

	hanging := make(chan struct{})
	var instances []string
	for _, name := range []string{"prices-1", "prices-2", "prices-3"} {
		routes := (&prices{name: name, db: db.URL}).routes()
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if name == "prices-3" && hangsOnce.Swap(false) {
				close(hanging)
				<-r.Context().Done()
				panic(http.ErrAbortHandler)
			}
			routes.ServeHTTP(w, r)
		}))
		defer server.Close()
		instances = append(instances, server.URL)
	}
	s, err := newShop(ctx, instances, time.Minute, time.Minute)
	if err != nil {
		return err
	}

	fmt.Println("Three instances of prices are well.")
	s.report(ctx)

	fmt.Println("One request hangs in prices-3.")
	hangsOnce.Store(true)
	patience, giveUp := context.WithCancel(ctx)
	defer giveUp()
	failed := make(chan error)
	go func() {
		var err error
		for err == nil {
			_, err = s.price(patience)
		}
		failed <- err
	}()
	select {
	case <-hanging:
	case err := <-failed:
		return err
	}
	s.report(ctx)

	fmt.Println("The shop gives that request up.")
	giveUp()
	<-failed
	s.report(ctx)

	fmt.Println("The database is down for three probes.")
	dbIsDown.Store(true)
	for range fall {
		s.balancer.ProbeAll(ctx)
	}
	s.report(ctx)
	return nil
}

// report sends so many requests that chance alone leaves no instance out.
func (s shop) report(ctx context.Context) {
	const requests = 60
	used := map[string]bool{}
	answered := 0
	for range requests {
		if answer, err := s.price(ctx); err == nil {
			used[answer.Instance] = true
			answered++
		}
	}
	fmt.Printf("  healthy: %d; %d of %d requests are answered, by %v\n",
		len(s.balancer.Healthy()), answered, requests, slices.Sorted(maps.Keys(used)))
}
