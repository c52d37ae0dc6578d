package ratelimit_test

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"math"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"demos/kit/redis"
	"demos/rate-limiting/ratelimit"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newLocal(t testing.TB, rate float64, burst int) *ratelimit.Local {
	local, err := ratelimit.NewLocal(ratelimit.Limit{Rate: rate, Burst: burst})
	must(t, err)
	return local
}

// newShared has a burst of 5, and earns a token in 1,000 s, so the test's own time is no matter.
func newShared(t testing.TB) (shared *ratelimit.Shared, client *redis.Client, prefix string) {
	client, err := redis.Open(t.Context(), redis.URL())
	must(t, err)
	prefix = "test:" + rand.Text() + ":"
	t.Cleanup(func() {
		client.Del(context.Background(), prefix+"crawler", prefix+"user")
		_ = client.Close()
	})
	limit := ratelimit.Limit{Rate: 0.001, Burst: 5}
	shared, err = ratelimit.NewShared(client, prefix, limit, time.Minute)
	must(t, err)
	return shared, client, prefix
}

// expect sends 20 requests at once.
func expect(t *testing.T, limiter ratelimit.Limiter, caller string, want int32) {
	t.Helper()
	var admitted atomic.Int32
	var requests sync.WaitGroup
	for range 20 {
		requests.Go(func() {
			if wait, err := limiter.Take(t.Context(), caller); err == nil && wait == 0 {
				admitted.Add(1)
			}
		})
	}
	requests.Wait()
	if admitted.Load() != want {
		t.Fatalf("%d requests of %s pass, want %d", admitted.Load(), caller, want)
	}
}

func TestABucketRefillsAtItsRateUpToItsBurst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		local := newLocal(t, 20, 15)
		expect(t, local, "crawler", 15)
		expect(t, local, "user", 15)
		time.Sleep(410 * time.Millisecond)
		expect(t, local, "crawler", 8)
		time.Sleep(time.Hour)
		expect(t, local, "crawler", 15)
	})
}

func TestOnlyFullBucketsAreEvicted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		local := newLocal(t, 1, 4)
		for i := range 100 {
			_, _ = local.Take(t.Context(), fmt.Sprint("visitor-", i))
		}
		expect(t, local, "crawler", 4)
		for range 10 {
			time.Sleep(time.Second)
			expect(t, local, "crawler", 1)
		}
		if local.Len() != 1 {
			t.Fatalf("%d buckets are left, want only the crawler's", local.Len())
		}
	})
}

func TestASharedBucketIsAtomicRefillsAndExpires(t *testing.T) {
	shared, client, prefix := newShared(t)
	expect(t, shared, "crawler", 5)
	expect(t, shared, "user", 5)
	wait, err := shared.Take(t.Context(), "crawler")
	if err != nil || wait < 800*time.Second || wait > 1000*time.Second {
		t.Fatalf("the wait is %v with error %v, want nearly 1,000 s", wait, err)
	}
	// The clock of Redis cannot be faked, so the bucket is made older.
	must(t, client.HIncrByFloat(t.Context(), prefix+"crawler", "at", -2500).Err())
	expect(t, shared, "crawler", 2)
	ttl := client.TTL(t.Context(), prefix+"crawler").Val()
	if ttl < 4800*time.Second || ttl > 5000*time.Second {
		t.Fatalf("the key expires in %v, want nearly 5,000 s", ttl)
	}
}

func TestASharedBucketRefillsAfterTheClockHasJumpedBack(t *testing.T) {
	shared, client, prefix := newShared(t)
	expect(t, shared, "crawler", 5)
	must(t, client.HIncrByFloat(t.Context(), prefix+"crawler", "at", 1e6).Err())
	expect(t, shared, "crawler", 0)
	must(t, client.HIncrByFloat(t.Context(), prefix+"crawler", "at", -1000).Err())
	expect(t, shared, "crawler", 1)
}

type broken struct{}

func (broken) Take(context.Context, string) (time.Duration, error) {
	return 0, errors.New("broken")
}

func TestTheMiddlewareSaysWhyItRejects(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		open := ratelimit.FailOpen{Shared: broken{}, Local: newLocal(t, 0.4, 1)}
		callerOf := func(*http.Request) string { return "crawler" }
		for _, step := range []struct {
			limiter    ratelimit.Limiter
			status     int
			retryAfter string
		}{{broken{}, 503, ""}, {open, 404, ""}, {open, 429, "3"}} {
			got := httptest.NewRecorder()
			handler := ratelimit.Middleware(step.limiter, callerOf, http.NotFoundHandler())
			handler.ServeHTTP(got, httptest.NewRequest("GET", "/", nil))
			if got.Code != step.status || got.Header().Get("Retry-After") != step.retryAfter {
				t.Fatalf("got %d %v, want %+v", got.Code, got.Header(), step)
			}
		}
	})
}

func TestBadLimitsAreRefused(t *testing.T) {
	for _, rate := range []float64{0, -1, 1e-12, math.NaN(), math.Inf(1)} {
		if _, err := ratelimit.NewLocal(ratelimit.Limit{Rate: rate, Burst: 1}); err == nil {
			t.Errorf("the rate %v is accepted", rate)
		}
	}
}

func BenchmarkLocal(b *testing.B) {
	local := newLocal(b, 20, 20)
	for b.Loop() {
		_, _ = local.Take(b.Context(), "crawler")
	}
}

func BenchmarkShared(b *testing.B) {
	shared, _, _ := newShared(b)
	for b.Loop() {
		_, err := shared.Take(b.Context(), "crawler")
		must(b, err)
	}
}
