package libraries

import (
	"errors"
	"time"

	"golang.org/x/time/rate"
)

var ErrTooManyRestarts = errors.New("the limit of restarts is reached: alert a person")

// GuardRestarts allows one restart in ten minutes, among all instances of a service.
//
// A new limiter is full, so automation that crashes in a loop could restart an
// instance at each of its own starts. This one begins empty.
func GuardRestarts(restart func(instance string) error) func(string) error {
	limiter := rate.NewLimiter(rate.Every(10*time.Minute), 1)
	limiter.Allow() // Spends the token that it began with.
	return func(instance string) error {
		// Wait would run the repair later, when its diagnosis is out of date.
		if !limiter.Allow() {
			return ErrTooManyRestarts
		}
		return restart(instance)
	}
}
