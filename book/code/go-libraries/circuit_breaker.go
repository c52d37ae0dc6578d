package libraries

import (
	"context"
	"errors"
	"time"

	"github.com/sony/gobreaker/v2"
)

var ErrNotFound = errors.New("no such product")

// NewReviewsBreaker opens for 10 s when half of the recent calls have failed.
// gobreaker does not count slow calls, so give each call in Execute a timeout.
// Keep it far below the window: a call that outlasts the window is not counted at all.
//
// By default every error is a failure, and six in a row open the breaker for 60 s:
// six requests for a missing product would take the reviews from all users.
func NewReviewsBreaker() *gobreaker.CircuitBreaker[string] {
	return gobreaker.NewCircuitBreaker[string](gobreaker.Settings{
		Name:         "reviews",
		Interval:     10 * time.Second, // The window,
		BucketPeriod: time.Second,      // which slides in these steps.
		Timeout:      10 * time.Second, // The cooldown, not a limit for calls.
		ReadyToTrip: func(counts gobreaker.Counts) bool {
			ended := counts.TotalSuccesses + counts.TotalFailures
			return ended >= 20 && 2*counts.TotalFailures >= ended
		},
		IsSuccessful: func(err error) bool {
			return err == nil || errors.Is(err, ErrNotFound)
		},
		IsExcluded: func(err error) bool { return errors.Is(err, context.Canceled) },
	})
}
