package scale_test

import (
	"context"
	"errors"
	"math"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"demos/autoscaling/scale"
)

// start runs a pool whose instances take a second to start. The first `failing` starts fail.
func start(t *testing.T, failing int32) *scale.Pool {
	var starts atomic.Int32
	pool, err := scale.NewPool(scale.Config{
		Scaler:      scale.Scaler{Target: 2, Max: 2, Window: time.Second},
		Limit:       2,
		MaxInFlight: 6,
		Interval:    300 * time.Millisecond,
		Instance: func(ctx context.Context, ready func(string)) error {
			if time.Sleep(time.Second); starts.Add(1) <= failing {
				return errors.New("broken")
			}
			ready("somewhere")
			<-ctx.Done()
			return nil
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	go pool.Run(t.Context())
	synctest.Wait()
	return pool
}

func work(d time.Duration) func(string) error {
	return func(string) error { time.Sleep(d); return nil }
}

func expect[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s: got %v, want %v", what, got, want)
	}
}

func TestUpAtOnceAndDownAfterTheWindow(t *testing.T) {
	scaler := scale.Scaler{Target: 2, Min: 1, Max: 4, Window: 2 * time.Second}
	want := []int{1, 3, 3, 2, 4, 4, 1}
	for second, inFlight := range []int{0, 5, 3, 0, 99, 0, 0} {
		expect(t, "instances", scaler.Desired(time.Unix(int64(second), 0), inFlight), want[second])
	}
}

func TestAStartOutlivesTheCallerWhoCausedIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pool := start(t, 0)
		begun := time.Now()
		ctx, cancel := context.WithTimeout(t.Context(), 500*time.Millisecond)
		defer cancel()
		expect(t, "gave up", errors.Is(pool.Do(ctx, work(0)), context.DeadlineExceeded), true)
		expect(t, "error", pool.Do(t.Context(), work(0)), nil)
		expect(t, "cold start", time.Since(begun), time.Second)
		time.Sleep(2 * time.Second)
		expect(t, "idle instances", pool.Size(), 0)
	})
}

func TestAFailedStartIsRepeated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		expect(t, "error", start(t, 2).Do(ctx, work(0)), nil)
	})
}

func TestABurstIsLimitedAndItsInstancesDrain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pool := start(t, 0)
		var requests sync.WaitGroup
		send := func(count int, d time.Duration) {
			for range count {
				requests.Go(func() { expect(t, "error", pool.Do(t.Context(), work(d)), nil) })
			}
			synctest.Wait()
		}
		send(6, time.Second)
		expect(t, "a seventh", pool.Do(t.Context(), work(0)), scale.ErrFull)
		requests.Wait()
		expect(t, "instances after the burst", pool.Size(), 2)
		// Two requests need only one instance, but each instance has one of them.
		send(2, 5*time.Second)
		time.Sleep(4 * time.Second)
		expect(t, "instances while both work", pool.Size(), 2)
		requests.Wait()
		synctest.Wait()
		expect(t, "instances afterwards", pool.Size(), 1)
	})
}

func TestExtremeTargetsGiveAnInstance(t *testing.T) {
	for _, target := range []int{math.MaxInt, 0} {
		scaler := scale.Scaler{Target: target, Max: 1}
		expect(t, "instances", scaler.Desired(time.Unix(0, 0), 2), 1)
	}
}

func TestANewBurstTakesADrainingInstanceBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pool := start(t, 0)
		var long, short sync.WaitGroup
		defer long.Wait()
		send := func(requests *sync.WaitGroup, count int, d time.Duration) {
			for range count {
				requests.Go(func() { expect(t, "error", pool.Do(t.Context(), work(d)), nil) })
			}
		}
		send(&short, 4, time.Second)
		short.Wait()
		// Each instance gets one of these, and one of the two then drains.
		send(&long, 2, time.Minute)
		time.Sleep(5 * time.Second)
		begun := time.Now()
		send(&short, 2, 10*time.Second)
		short.Wait()
		expect(t, "served side by side", time.Since(begun) < 11*time.Second, true)
	})
}

func TestAStartingInstanceGoesBeforeAReadyOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var starts atomic.Int32
		pool, err := scale.NewPool(scale.Config{
			Scaler: scale.Scaler{Target: 1, Min: 1, Max: 2},
			Limit:  2, MaxInFlight: 2, Interval: time.Second,
			Instance: func(ctx context.Context, ready func(string)) error {
				if starts.Add(1) > 1 {
					ready("the second")
				}
				<-ctx.Done()
				return nil
			},
		})
		expect(t, "error", err, nil)
		go pool.Run(t.Context())
		synctest.Wait()
		for range 2 {
			go pool.Do(t.Context(), work(0))
		}
		time.Sleep(time.Minute)
		ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
		defer cancel()
		expect(t, "error", pool.Do(ctx, work(0)), nil)
	})
}

func BenchmarkDesired(b *testing.B) {
	scaler := scale.Scaler{Target: 2, Max: 100, Window: time.Minute}
	for second := 0; b.Loop(); second++ {
		scaler.Desired(time.Unix(int64(second), 0), 200-second%200)
	}
}
