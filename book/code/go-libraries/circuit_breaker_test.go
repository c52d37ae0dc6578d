package libraries

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/sony/gobreaker/v2"
)

func TestOnlyAnUnwellServiceOpensTheBreaker(t *testing.T) {
	withFakeClock(t, func(t *testing.T) {
		call := func(breaker *gobreaker.CircuitBreaker[string], times int, err error) {
			for range times {
				breaker.Execute(func() (string, error) { return "", err })
			}
		}

		plain := gobreaker.NewCircuitBreaker[string](gobreaker.Settings{})
		for range 10 {
			plain.Execute(func() (string, error) { return "", work(t.Context(), time.Hour) })
		}
		call(plain, 5, ErrNotFound)
		equal(t, "after slow calls and five errors", plain.State(), gobreaker.StateClosed)
		call(plain, 1, ErrNotFound)
		time.Sleep(59 * time.Second)
		equal(t, "59 s after the sixth", plain.State(), gobreaker.StateOpen)
		time.Sleep(2 * time.Second)
		equal(t, "61 s after it", plain.State(), gobreaker.StateHalfOpen)

		breaker := NewReviewsBreaker()
		call(breaker, 100, ErrNotFound)
		call(breaker, 200, context.Canceled)
		equal(t, "after the callers' own errors", breaker.State(), gobreaker.StateClosed)
		time.Sleep(11 * time.Second)
		for range 10 {
			call(breaker, 1, nil)
			call(breaker, 1, errDown)
		}
		equal(t, "when half have failed", breaker.State(), gobreaker.StateOpen)
		time.Sleep(11 * time.Second)
		call(breaker, 1, nil)
		equal(t, "after a good probe", breaker.State(), gobreaker.StateClosed)
	})
}

func TestOnlyATimeoutWithinTheWindowOpensTheBreaker(t *testing.T) {
	withFakeClock(t, func(t *testing.T) {
		afterTimeouts := func(timeout time.Duration) gobreaker.State {
			breaker := NewReviewsBreaker()
			var calls sync.WaitGroup
			for range 100 {
				calls.Go(func() {
					ctx, cancel := context.WithTimeout(t.Context(), timeout)
					defer cancel()
					breaker.Execute(func() (string, error) { return "", work(ctx, time.Hour) })
				})
			}
			calls.Wait()
			return breaker.State()
		}
		equal(t, "with 1 s", afterTimeouts(time.Second), gobreaker.StateOpen)
		equal(t, "with 10 s", afterTimeouts(10*time.Second), gobreaker.StateClosed)
	})
}
