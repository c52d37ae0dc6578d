package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"demos/kit"
)

const products = 12

// check tests the first promise: a read returns nothing older than a write that was confirmed
// before the read began. It has one writer, and a reader at each instance.
func check(ctx context.Context) error {
	client := kit.Client{Timeout: 500 * time.Millisecond}
	urls := *apps
	var current atomic.Int64 // the product that all of them use
	var confirmed [products]atomic.Int64

	var readers sync.WaitGroup
	defer readers.Wait()
	for _, app := range urls {
		readers.Go(func() {
			for kit.Sleep(ctx, rand.N(100*time.Millisecond)) {
				product := current.Load()
				want := confirmed[product].Load()
				var got price
				if client.Call(ctx, "GET", url(app, "prices", product), nil, &got) != nil {
					continue
				}
				kit.Always("reads-see-confirmed-writes", int64(got.Version) >= want,
					"product-%d has the version %d after %d was confirmed",
					product, got.Version, want)
			}
		})
	}

	for dollars := 10; kit.Sleep(ctx, rand.N(100*time.Millisecond)); dollars++ {
		// Each write takes the next product. At first that has no copy, so the readers miss while
		// it changes. And no further write hides an old copy from the audit by deleting it.
		product := (current.Load() + 1) % products
		current.Store(product)
		app := urls[rand.N(len(urls))]
		var got price
		request := fmt.Sprintf("%s?dollars=%d", url(app, "prices", product), dollars)
		if client.Call(ctx, "PUT", request, nil, &got) == nil {
			confirmed[product].Store(int64(got.Version))
			continue
		}
		if client.Call(ctx, "GET", url(urls[0], "checkout", product), nil, &got) == nil {
			kit.Sometimes("a-failed-write-has-committed", got.Dollars == dollars)
		}
	}
	kit.Sometimes("a-failed-write-has-committed", false)
	return nil
}

// audit tests the second promise: soon after the faults, and long before a TTL ends, each copy
// equals its row. The cache must also be in use.
func audit(ctx context.Context) error {
	client := kit.Client{Timeout: 500 * time.Millisecond}
	app := (*apps)[0]
	written := 0
	for product := range int64(products) {
		var page, checkout price
		var err error
		// A request may meet a connection that a fault has broken, and the first may be a miss.
		for tries := 0; tries < 6 && (err != nil || !page.Cached); tries++ {
			err = errors.Join(
				client.Call(ctx, "GET", url(app, "prices", product), nil, &page),
				client.Call(ctx, "GET", url(app, "checkout", product), nil, &checkout),
			)
			if err != nil {
				continue
			}
			kit.Always("no-old-copy-stays", page.Version == checkout.Version,
				"product-%d has the version %d, and its row %d",
				product, page.Version, checkout.Version)
		}
		if err != nil {
			return err
		}
		kit.Always("copies-are-used", page.Cached, "product-%d is cached: %t", product, page.Cached)
		written += checkout.Version
	}
	kit.Always("writes-succeed", written > 0, "the rows have %d writes", written)
	return nil
}

func url(app, path string, product int64) string {
	return fmt.Sprintf("%s/%s/product-%d", app, path, product)
}
