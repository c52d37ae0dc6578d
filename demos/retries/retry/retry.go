// Package retry repeats calls that have failed, without turning an outage into a storm: it backs
// off with jitter, keeps to the caller's deadline, and pays for each retry from a shared budget.
package retry

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"
)

// When Do gives up, its error wraps one of these or the context's, and that of the last attempt.
var (
	ErrAttempts = errors.New("no attempt is left")
	ErrTooLate  = errors.New("the wait would be too long")
	ErrBudget   = errors.New("the retry budget is empty")
)

// Transient marks an error after which the call may succeed, and is safe to repeat. The next
// attempt waits for at least minWait, which may be zero. If err is nil, so is the result.
// Wrap the error first and mark it last, since Do reports only what is inside the mark.
func Transient(err error, minWait time.Duration) error {
	if err == nil {
		return nil
	}
	return &transientError{err, minWait}
}

type transientError struct {
	error
	minWait time.Duration
}

func (e *transientError) Unwrap() error { return e.error }

// A Retrier makes the calls to one service. All goroutines must share it, since it has the budget.
// The zero value is ready to use, and a setting of zero or less means its default. Do not change
// the settings or copy the Retrier after the first call.
type Retrier struct {
	Attempts int           // for one call, including the first; default: 3
	Timeout  time.Duration // for one attempt; default: 1 s
	Base     time.Duration // the longest backoff before the first retry; default: 100 ms
	Cap      time.Duration // the longest backoff, and the longest minWait; default: 5 s
	Budget   Budget
}

// Do calls attempt until it succeeds, fails with an error that is not Transient, or must give up.
// Each attempt gets a context that ends after the Timeout, or when ctx does.
func (r *Retrier) Do(ctx context.Context, attempt func(context.Context) error) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	// Only a new call earns a part of a token. If retries did, they would pay for more retries.
	r.Budget.deposit()
	for made := 1; ; made++ {
		err := r.try(ctx, attempt)
		transient, ok := errors.AsType[*transientError](err)
		if !ok {
			return err
		}
		if reason := r.wait(ctx, made, transient.minWait); reason != nil {
			// This drops the mark, so that a Retrier further up does not multiply the attempts.
			return fmt.Errorf("%w after attempt %d: %w", reason, made, transient.error)
		}
	}
}

func (r *Retrier) try(ctx context.Context, attempt func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, positiveOr(r.Timeout, time.Second))
	defer cancel()
	return attempt(ctx)
}

// wait sleeps until the next attempt, or returns the reason why there is none.
func (r *Retrier) wait(ctx context.Context, made int, minWait time.Duration) error {
	// The jitter comes on top, or all callers that got the same Retry-After would return together.
	delay := max(minWait, 0) + rand.N(r.backoff(made))
	deadline, hasDeadline := ctx.Deadline()
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case made >= positiveOr(r.Attempts, 3):
		return ErrAttempts
	case minWait > r.cap(), hasDeadline && delay >= time.Until(deadline):
		return ErrTooLate
	case !r.Budget.withdraw(): // comes last, so that only a retry that can be made costs a token
		return ErrBudget
	}
	select {
	case <-ctx.Done():
	case <-time.After(delay):
	}
	return ctx.Err()
}

// backoff doubles with each attempt that was made, up to the cap.
func (r *Retrier) backoff(made int) time.Duration {
	base := positiveOr(r.Base, 100*time.Millisecond)
	// Shifting the cap down cannot overflow, as shifting the base up would.
	if base > r.cap()>>(made-1) {
		return r.cap()
	}
	return base << (made - 1)
}

func (r *Retrier) cap() time.Duration { return positiveOr(r.Cap, 5*time.Second) }

func positiveOr[T int | time.Duration](setting, otherwise T) T {
	if setting > 0 {
		return setting
	}
	return otherwise
}
