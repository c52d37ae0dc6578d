package breaker_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"demos/circuit-breaker/breaker"
)

// afterCooldown is the default cooldown with its longest random part.
const afterCooldown = 11 * time.Second

var errDown = errors.New("down")

func call(b *breaker.Breaker, results ...error) (last error) {
	for _, result := range results {
		last = b.Do(context.Background(), func(context.Context) error { return result })
	}
	return last
}

// begin starts a call, which stays in flight until end gives it a result.
func begin(ctx context.Context, b *breaker.Breaker) (end func(error)) {
	result := make(chan error, 1)
	go b.Do(ctx, func(context.Context) error { return <-result })
	synctest.Wait()
	return func(err error) {
		result <- err
		synctest.Wait()
	}
}

func cancelACall(b *breaker.Breaker) {
	ctx, cancel := context.WithCancel(context.Background())
	end := begin(ctx, b)
	cancel()
	end(ctx.Err())
}

func expect(t *testing.T, b *breaker.Breaker, want breaker.State) {
	t.Helper()
	if got := b.State(); got != want {
		t.Fatalf("the breaker is %v, want %v", got, want)
	}
}

func TestTheZeroValueOpensAtTenBadCalls(t *testing.T) {
	var b breaker.Breaker
	for range 10 {
		expect(t, &b, breaker.Closed)
		call(&b, errDown)
	}
	if err := call(&b, nil); !errors.Is(err, breaker.ErrOpen) {
		t.Fatalf("got %v, want ErrOpen", err)
	}
}

func TestOldCallsLeaveTheWindow(t *testing.T) {
	b := &breaker.Breaker{Window: 4}
	call(b, errDown, nil, nil, nil, errDown, nil, nil)
	expect(t, b, breaker.Closed)
	call(b, errDown)
	expect(t, b, breaker.Open)
}

func TestOnlyFailuresOfTheServiceCount(t *testing.T) {
	b := &breaker.Breaker{Window: 2, IsFailure: func(err error) bool { return err == errDown }}
	call(b, errors.New("not found"))
	expect(t, b, breaker.Closed)
	call(b, errDown)
	expect(t, b, breaker.Open)
}

func TestSlowCallsAndTimeoutsAreBad(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := &breaker.Breaker{Window: 4}
		end := begin(t.Context(), b)
		time.Sleep(time.Second)
		end(nil)
		ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
		defer cancel()
		end = begin(ctx, b)
		<-ctx.Done()
		end(ctx.Err())
		expect(t, b, breaker.Open)
	})
}

func TestOneProbeDecides(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := &breaker.Breaker{Window: 4}
		call(b, errDown, errDown)
		for _, result := range []error{errDown, nil} {
			time.Sleep(9 * time.Second)
			if call(b, nil) == nil {
				t.Fatal("a call passed during the cooldown")
			}
			time.Sleep(2 * time.Second)
			end := begin(t.Context(), b)
			if call(b, nil) == nil {
				t.Fatal("a call passed beside the probe")
			}
			end(result)
		}
		// The window is empty again, so one failure is not enough.
		call(b, errDown)
		expect(t, b, breaker.Closed)
	})
}

func TestACancelledCallIsNeitherGoodNorBad(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := &breaker.Breaker{Window: 4}
		call(b, errDown)
		for range 4 {
			cancelACall(b)
		}
		expect(t, b, breaker.Closed)
		call(b, errDown)
		expect(t, b, breaker.Open)

		time.Sleep(afterCooldown)
		cancelACall(b)
		expect(t, b, breaker.Open)
		call(b, nil)
		expect(t, b, breaker.Closed)
	})
}

func TestLateResultsAreIgnored(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := &breaker.Breaker{Window: 2, SlowCall: time.Hour}
		endFirst := begin(t.Context(), b)
		endSecond := begin(t.Context(), b)
		call(b, errDown)
		time.Sleep(afterCooldown)
		endProbe := begin(t.Context(), b)
		endFirst(nil)
		expect(t, b, breaker.HalfOpen)
		endProbe(nil)
		endSecond(errDown)
		expect(t, b, breaker.Closed)
	})
}

func TestAProbeThatPanicsIsBad(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := &breaker.Breaker{Window: 2}
		call(b, errDown)
		time.Sleep(afterCooldown)
		defer func() {
			if recover() == nil {
				t.Error("the panic did not reach the caller")
			}
			expect(t, b, breaker.Open)
		}()
		b.Do(t.Context(), func(context.Context) error { panic("a bug") })
	})
}

func BenchmarkDo(b *testing.B) {
	var closed breaker.Breaker
	for b.Loop() {
		call(&closed, nil)
	}
}
