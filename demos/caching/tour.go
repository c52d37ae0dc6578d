package main

import (
	"context"
	"errors"
	"fmt"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"time"

	"demos/caching/cache"
)

// tour sends a crowd to a cold cache, and then reads more pages than the cache has room for.
func tour(ctx context.Context) error {
	var queries atomic.Int32
	db := httptest.NewServer(dbRoutes(func() {
		queries.Add(1)
		time.Sleep(queryTime)
	}))
	defer db.Close()
	pages, err := newCache(cache.Config[string, page]{
		Load: queryAt(db.URL), LoadTimeout: time.Minute, TTL: time.Hour, MaxEntries: 3,
	})
	if err != nil {
		return err
	}

	errs := make([]error, 50)
	fmt.Printf("The cache is cold, and %d visitors want the home page at once.\n", len(errs))
	var visitors sync.WaitGroup
	for i := range errs {
		visitors.Go(func() { _, errs[i] = pages.Get(ctx, "home") })
	}
	visitors.Wait()
	if err := errors.Join(errs...); err != nil {
		return err
	}
	fmt.Println("  queries:", queries.Swap(0))

	fmt.Println("It has room for three pages, and evicts the one that has gone unread the longest.")
	for _, name := range []string{"cups", "tea", "home", "pots", "home", "cups"} {
		if _, err := pages.Get(ctx, name); err != nil {
			return err
		}
		outcome := "hit"
		if queries.Swap(0) > 0 {
			outcome = "miss"
		}
		fmt.Printf("  %s: %s\n", name, outcome)
	}
	return nil
}
