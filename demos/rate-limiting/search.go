package main

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"demos/kit"
	"demos/kit/redis"
	"demos/rate-limiting/ratelimit"
)

const redisTimeout = 200 * time.Millisecond

func runSearch(ctx context.Context) error {
	limit := ratelimit.Limit{Rate: *rate, Burst: *burst}
	client, err := redis.New(redis.URL())
	if err != nil {
		return err
	}
	defer client.Close()
	limiter, err := newLimiter(client, "demo:search:", limit, redisTimeout)
	if err != nil {
		return err
	}
	return kit.Serve(ctx, *listen, searchRoutes(limiter))
}

func searchRoutes(limiter ratelimit.Limiter) http.Handler {
	// A real service takes the caller from a key that it has verified.
	callerOf := func(r *http.Request) string { return r.URL.Query().Get("caller") }
	search := kit.Handler(func(*http.Request) (any, error) { return []string{"tea"}, nil })
	mux := http.NewServeMux()
	mux.Handle("GET /search", ratelimit.Middleware(limiter, callerOf, search))
	return mux
}

func newLimiter(
	client *redis.Client, prefix string, limit ratelimit.Limit, timeout time.Duration,
) (shared ratelimit.Limiter, err error) {
	if shared, err = ratelimit.NewShared(client, prefix, limit, timeout); err != nil {
		return nil, err
	}
	if *getThenSet {
		shared = racyLimiter{client, prefix, limit, timeout}
	}
	if !*failOpen {
		return shared, nil
	}
	// With the whole limit, each instance admits that much while Redis is down.
	local, err := ratelimit.NewLocal(limit)
	return ratelimit.FailOpen{Shared: shared, Local: local}, err
}

// racyLimiter is the mistake. Its formula is right, but two requests can both read the bucket
// before either has written it, and so spend the same token.
type racyLimiter struct {
	client  *redis.Client
	prefix  string
	limit   ratelimit.Limit
	timeout time.Duration
}

func (l racyLimiter) Take(ctx context.Context, caller string) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, l.timeout)
	defer cancel()
	saved, err := l.client.MGet(ctx, l.prefix+caller).Result()
	if err != nil {
		return 0, err
	}
	now := float64(time.Now().UnixMicro()) / 1e6
	full := float64(l.limit.Burst)
	tokens := full
	if text, exists := saved[0].(string); exists {
		var at float64
		if _, err := fmt.Sscan(text, &tokens, &at); err != nil {
			return 0, err
		}
		tokens = min(full, tokens+l.limit.Rate*max(0, now-at))
	}
	if tokens < 1 {
		return seconds((1 - tokens) / l.limit.Rate), nil
	}
	bucket := fmt.Sprintf("%f %f", tokens-1, now)
	return 0, l.client.Set(ctx, l.prefix+caller, bucket, seconds(full/l.limit.Rate)).Err()
}

func seconds(count float64) time.Duration {
	return time.Duration(count * float64(time.Second))
}
