//go:build ignore

// Your answer to the lesson breaker. Fill in the functions at the end, and run `faultlab lab check`. They
// must be pure: no global variables, no clock, no random numbers.
package main

// A breaker opens after this many failures in a row.
const LIMIT = 5

// How long an open breaker rests before it lets a request pass. In milliseconds.
const REST = 5000

// The breaker of a web server. Each web server has its own. Only the fields of its kind count: the lab resets
// the others.
type Breaker struct {
	Kind BreakerKind
	// How many requests have failed since the last success.
	Failures int
	// When it opened. In milliseconds.
	Since int
}

type BreakerKind string

const (
	// Every request passes. With `Failures`.
	BreakerClosed BreakerKind = "Closed"
	// No request passes until the rest is over. With `Since`.
	BreakerOpen BreakerKind = "Open"
	// One request has passed to try the service. No other one passes until its result is known.
	BreakerHalfOpen BreakerKind = "HalfOpen"
)

func MayPass(breaker *Breaker, now int) bool {
	if breaker.Kind == BreakerOpen && now-breaker.Since >= REST {
		// The rest is over. This request tries the service.
		breaker.Kind = BreakerHalfOpen
		return true
	}
	return breaker.Kind == BreakerClosed
}

func OnResult(breaker *Breaker, now int, ok bool) {
	switch {
	case breaker.Kind == BreakerOpen:
		// The result of a request from before it opened.
	case ok:
		*breaker = Breaker{Kind: BreakerClosed}
	case breaker.Kind == BreakerClosed && breaker.Failures+1 < LIMIT:
		breaker.Failures++
	default:
		*breaker = Breaker{Kind: BreakerOpen, Since: now}
	}
}

func MayRetry(requests int, retries int) bool { return retries*10 < requests }
