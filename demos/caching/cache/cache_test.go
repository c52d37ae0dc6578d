package cache_test

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"demos/caching/cache"
)

var errBroken = errors.New("broken")

// A fixture has room for two entries. The value of a load is its number.
type fixture struct {
	*cache.Cache[string, int32]
	loads atomic.Int32
}

func newFixture(t testing.TB, work func(ctx context.Context, number int32) error) *fixture {
	f := &fixture{}
	var err error
	f.Cache, err = cache.New(cache.Config[string, int32]{
		Load: func(ctx context.Context, _ string) (int32, error) {
			number := f.loads.Add(1)
			return number, work(ctx, number)
		},
		LoadTimeout: time.Second, TTL: 10 * time.Second, Stale: 5 * time.Second, MaxEntries: 2,
	})
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func instant(context.Context, int32) error { return nil }

func halfASecond(ctx context.Context, _ int32) error {
	time.Sleep(500 * time.Millisecond)
	return ctx.Err()
}

// expect demands this value, or for 0 an error.
func (f *fixture) expect(t testing.TB, key string, want int32) {
	t.Helper()
	if got, err := f.Get(t.Context(), key); got != want || (err != nil) != (want == 0) {
		t.Errorf("%s is %d with error %v, want %d", key, got, err, want)
	}
}

func TestMissesShareALoadThatOutlivesItsFirstCaller(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t, halfASecond)
		ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
		defer cancel()
		if _, err := f.Get(ctx, "home"); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("got %v, want the caller's timeout", err)
		}
		var visitors sync.WaitGroup
		for range 50 {
			visitors.Go(func() { f.expect(t, "home", 1) })
		}
		visitors.Wait()
	})
}

func TestAnEntryIsFreshThenStaleThenGone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t, halfASecond)
		f.expect(t, "home", 1)
		time.Sleep(8 * time.Second)
		f.expect(t, "home", 1)
		time.Sleep(2 * time.Second)
		f.expect(t, "home", 1)
		f.expect(t, "home", 1)
		time.Sleep(time.Second)
		f.expect(t, "home", 2)
		time.Sleep(15 * time.Second)
		f.expect(t, "home", 3)
	})
}

func TestTheLeastRecentlyUsedEntryIsEvicted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t, instant)
		f.expect(t, "home", 1)
		f.expect(t, "cups", 2)
		f.expect(t, "home", 1)
		f.expect(t, "pots", 3)
		f.expect(t, "home", 1)
		f.expect(t, "cups", 4)
	})
}

func TestABadLoadIsNotStored(t *testing.T) {
	for name, fail := range map[string]func(context.Context) error{
		"error": func(context.Context) error { return errBroken },
		"panic": func(context.Context) error { panic("a bug") },
		"hang":  func(ctx context.Context) error { <-ctx.Done(); return ctx.Err() },
		"late":  func(context.Context) error { time.Sleep(time.Minute); return nil },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFixture(t, func(ctx context.Context, number int32) error {
					if number == 1 {
						return fail(ctx)
					}
					return nil
				})
				f.expect(t, "home", 0)
				f.expect(t, "home", 2)
			})
		})
	}
}

func TestAnInvalidatedLoadLeavesANewerEntryAlone(t *testing.T) {
	for want, outcome := range []error{errBroken, nil} {
		synctest.Test(t, func(t *testing.T) {
			f := newFixture(t, func(_ context.Context, number int32) error {
				if number > 1 {
					return nil
				}
				time.Sleep(time.Millisecond)
				return outcome
			})
			var first sync.WaitGroup
			first.Go(func() { f.expect(t, "home", int32(want)) })
			synctest.Wait()
			f.Invalidate("home")
			f.expect(t, "home", 2)
			first.Wait()
			f.expect(t, "home", 2)
		})
	}
}

func TestMissingSettingsAreRefused(t *testing.T) {
	load := func(context.Context, int) (int, error) { return 0, nil }
	for _, config := range []cache.Config[int, int]{
		{}, {Load: load, MaxEntries: 1}, {Load: load, LoadTimeout: 1, TTL: 1},
	} {
		if _, err := cache.New(config); err == nil {
			t.Errorf("%+v is accepted", config)
		}
	}
}

func BenchmarkHit(b *testing.B) {
	f := newFixture(b, instant)
	for b.Loop() {
		_, _ = f.Get(b.Context(), "home")
	}
}
