// Package ratelimit gives each caller a token bucket: in one process with Local, or in Redis with
// Shared. Middleware answers a caller whose bucket is empty with 429.
package ratelimit

import (
	"context"
	"errors"
	"log/slog"
	"math"
	"net/http"
	"strconv"
	"time"
)

// A Limit admits at most Burst + Rate × T requests of a caller in any T seconds.
type Limit struct {
	Rate  float64 // the tokens that a bucket gains in a second
	Burst int     // the most that it holds
}

func (l Limit) validate() error {
	if !(l.Rate > 0) || math.IsInf(l.Rate, 0) || l.Burst < 1 {
		return errors.New("ratelimit: Rate must be a number above zero, and Burst at least 1")
	}
	if float64(l.Burst)/l.Rate > (365 * 24 * time.Hour).Seconds() {
		return errors.New("ratelimit: a bucket must fill within a year")
	}
	return nil
}

// timeToEarn rounds up, so that a wait is never zero.
func (l Limit) timeToEarn(tokens float64) time.Duration {
	return time.Duration(math.Ceil(tokens / l.Rate * float64(time.Second)))
}

// A Limiter decides whether a request may pass.
type Limiter interface {
	// Take takes one of the caller's tokens and returns zero, or returns the wait for the next.
	Take(ctx context.Context, caller string) (wait time.Duration, err error)
}

// FailOpen asks Local whenever Shared fails. Each process then has buckets of its own, so give
// Local the limit divided by the number of processes.
type FailOpen struct {
	Shared, Local Limiter
}

// Take implements Limiter.
func (f FailOpen) Take(ctx context.Context, caller string) (time.Duration, error) {
	wait, err := f.Shared.Take(ctx, caller)
	if err != nil && ctx.Err() == nil {
		slog.Warn("the shared limit has failed, so the local one applies", "err", err)
		return f.Local.Take(ctx, caller)
	}
	return wait, err
}

// Middleware passes on the requests that the limiter admits. If the limiter fails, it fails
// closed. callerOf must return what a caller cannot choose freely, such as a verified API key.
func Middleware(
	limiter Limiter, callerOf func(*http.Request) string, next http.Handler,
) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		wait, err := limiter.Take(r.Context(), callerOf(r))
		switch {
		case err != nil:
			slog.Warn("cannot check the rate limit", "err", err)
			http.Error(w, "cannot check the rate limit", http.StatusServiceUnavailable)
		case wait > 0:
			// The header has whole seconds. Rounded down, it would invite a retry that fails.
			w.Header().Set("Retry-After", strconv.Itoa(int(math.Ceil(wait.Seconds()))))
			http.Error(w, "too many requests", http.StatusTooManyRequests)
		default:
			next.ServeHTTP(w, r)
		}
	})
}
