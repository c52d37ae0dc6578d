// Package breaker stops calling a service whose calls fail or are slow, and tests with one call at
// a time whether it has recovered.
package breaker

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"math/rand/v2"
	"sync"
	"time"
)

// ErrOpen means that the call was not made.
var ErrOpen = errors.New("the circuit breaker is open")

// A State says which calls a breaker lets through.
type State int

const (
	Closed   State = iota // all calls
	Open                  // none
	HalfOpen              // none besides the probe, which is in flight
)

func (s State) String() string { return [...]string{"closed", "open", "half-open"}[s] }

type outcome int

const (
	good outcome = iota
	bad
	cancelled
)

// A Breaker guards the calls to one service, from any number of goroutines. The zero value is
// ready to use, and a setting of zero or less means its default. Do not change the settings or
// copy the Breaker after the first call.
type Breaker struct {
	// Window is how many of the last calls it remembers. It opens when the bad ones fill half of
	// the window, so a few bad calls after a start are not enough. Default: 20.
	Window int
	// SlowCall is the time from which a call is bad even if it succeeds. Default: 1 s.
	SlowCall time.Duration
	// Cooldown is the time from opening to the probe. Up to a tenth is added at random, so that
	// the probes of many processes do not arrive together. Default: 10 s.
	Cooldown time.Duration
	// IsFailure tells whether an error means that the service is unwell. It should return false
	// for errors such as "not found". Default: each error does.
	IsFailure func(error) bool
	// Log gets each change of state. Default: slog.Default().
	Log *slog.Logger
	// Now is the clock. Default: time.Now.
	Now func() time.Time

	mu      sync.Mutex
	state   State
	epoch   uint64    // grows with each change of state
	probeAt time.Time // when the cooldown ends
	window  window
}

// Do makes the call and returns its error, or returns ErrOpen at once.
//
// The call must have a timeout: the breaker learns only from calls that end, and a probe that
// hangs keeps all other calls out. A call that passes its deadline is bad. One that fails after
// ctx was cancelled is neither good nor bad, since the caller has merely lost interest.
func (b *Breaker) Do(ctx context.Context, call func(context.Context) error) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	epoch, ok := b.admit()
	if !ok {
		return ErrOpen
	}
	// A call that panics must report too, or a probe would leave the breaker half-open for ever.
	result := bad
	defer func() { b.record(epoch, result) }()
	begun := b.now()
	err := call(ctx)
	result = b.judge(ctx, err, b.now().Sub(begun))
	return err
}

// State is for metrics. An open breaker stays open after its cooldown until a call arrives.
func (b *Breaker) State() State {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.state
}

func (b *Breaker) admit() (epoch uint64, ok bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.state == Open && !b.now().Before(b.probeAt) {
		b.enter(HalfOpen)
		return b.epoch, true
	}
	return b.epoch, b.state == Closed
}

func (b *Breaker) judge(ctx context.Context, err error, took time.Duration) outcome {
	switch {
	case err != nil && errors.Is(ctx.Err(), context.Canceled):
		return cancelled
	case err != nil && (b.IsFailure == nil || b.IsFailure(err)):
		return bad
	case took >= positiveOr(b.SlowCall, time.Second):
		return bad
	default:
		return good
	}
}

func (b *Breaker) record(epoch uint64, result outcome) {
	b.mu.Lock()
	defer b.mu.Unlock()
	switch {
	case epoch != b.epoch:
		// The call began in an earlier state, so it says nothing about the present one.
	case b.state == Closed && result == cancelled:
	case b.state == Closed:
		b.window.add(result == bad, positiveOr(b.Window, 20))
		if b.window.isHalfBad() {
			b.trip()
		}
	case result == good:
		b.window = window{}
		b.enter(Closed)
	case result == bad:
		b.trip()
	default:
		// The probe was cancelled. The cooldown is still over, so the next call takes its place.
		b.enter(Open)
	}
}

func (b *Breaker) trip() {
	cooldown := positiveOr(b.Cooldown, 10*time.Second)
	b.probeAt = b.now().Add(cooldown).Add(rand.N(cooldown/10 + 1))
	b.enter(Open)
}

func (b *Breaker) enter(state State) {
	b.state = state
	b.epoch++
	cmp.Or(b.Log, slog.Default()).Info("the circuit breaker changes", "to", state.String())
}

func (b *Breaker) now() time.Time {
	if b.Now != nil {
		return b.Now()
	}
	return time.Now()
}

func positiveOr[T int | time.Duration](setting, otherwise T) T {
	if setting > 0 {
		return setting
	}
	return otherwise
}
