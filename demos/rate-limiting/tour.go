package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync"
	"time"

	"demos/kit"
	"demos/kit/redis"
	"demos/rate-limiting/ratelimit"
)

// tour lets a crawler and a user ask two instances, first with local buckets and then with Redis.
func tour(ctx context.Context) error {
	client, err := redis.Open(ctx, redis.URL())
	if err != nil {
		return err
	}
	defer client.Close()
	prefix := "demo:tour:" + rand.Text() + ":"
	defer client.Del(context.WithoutCancel(ctx), prefix+"crawler", prefix+"user")

	// No token is earned while the tour runs.
	limit := ratelimit.Limit{Rate: 1 / time.Hour.Seconds(), Burst: 5}
	fmt.Printf("A search has two instances, and allows each caller a burst of %d.\n", limit.Burst)
	fmt.Println("Each instance has its own buckets.")
	err = visit(ctx, func() (ratelimit.Limiter, error) { return ratelimit.NewLocal(limit) })
	if err != nil {
		return err
	}
	fmt.Println("They share the buckets in Redis.")
	return visit(ctx, func() (ratelimit.Limiter, error) {
		return newLimiter(client, prefix, limit, time.Minute)
	})
}

func visit(ctx context.Context, newLimiter func() (ratelimit.Limiter, error)) error {
	var instances []string
	for range 2 {
		limiter, err := newLimiter()
		if err != nil {
			return err
		}
		server := httptest.NewServer(searchRoutes(limiter))
		defer server.Close()
		instances = append(instances, server.URL)
	}
	sendAtOnce(ctx, instances, "crawler", 20)
	sendAtOnce(ctx, instances, "user", 2)
	return nil
}

func sendAtOnce(ctx context.Context, instances []string, caller string, count int) {
	errs := make([]error, count)
	var requests sync.WaitGroup
	for i := range count {
		url := instances[i%len(instances)] + "/search?caller=" + caller
		requests.Go(func() { errs[i] = kit.Client{}.Call(ctx, "GET", url, nil, nil) })
	}
	requests.Wait()
	var admitted, limited int
	for _, err := range errs {
		if err == nil {
			admitted++
		} else if kit.Code(err) == http.StatusTooManyRequests {
			limited++
		}
	}
	fmt.Printf("  the %s sends %d at once: %d pass, %d get 429\n", caller, count, admitted, limited)
}
