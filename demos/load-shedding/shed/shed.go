// Package shed keeps an overloaded server useful. It runs a few requests at once, lets a few more
// wait for a short time, and rejects the rest, so that those it serves are answered in time.
package shed

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"
)

// These mean that the work was not begun.
var (
	ErrFull    = errors.New("overloaded: the queue is full")
	ErrTooLate = errors.New("overloaded: the request's turn would come too late")
)

// Config has the limits of a Shedder.
type Config struct {
	// Workers is how many requests run at once.
	Workers int
	// Queue is how many more may wait. It absorbs a burst, and may be zero.
	Queue int
	// MaxWait is how long one may wait. It keeps the wait short when the workers become slow, and
	// even a short queue takes long. It must be positive if there is a queue.
	MaxWait time.Duration
	// WorkTime is how long the work usually takes. A request whose context has less time left is
	// not begun, since it would finish too late. It may be zero.
	WorkTime time.Duration
}

// A Shedder admits the requests of one server. Make it with New, and share it among all of them.
type Shedder struct {
	config   Config
	admitted chan struct{} // has an element for each request that waits or runs
	running  chan struct{} // has an element for each request that runs
	full     atomic.Uint64
	tooLate  atomic.Uint64
}

// New returns a Shedder, or says what is wrong with the limits.
func New(config Config) (*Shedder, error) {
	switch {
	case config.Workers < 1:
		return nil, fmt.Errorf("a shedder needs at least one worker, and not %d", config.Workers)
	case config.Queue < 0 || config.MaxWait < 0 || config.WorkTime < 0:
		return nil, fmt.Errorf("a shedder's limits cannot be negative: %+v", config)
	case config.Workers+config.Queue < 0:
		return nil, fmt.Errorf("a queue of %d is too long", config.Queue)
	case config.Queue > 0 && config.MaxWait == 0:
		return nil, errors.New("a shedder with a queue needs a MaxWait")
	}
	return &Shedder{
		config:   config,
		admitted: make(chan struct{}, config.Workers+config.Queue),
		running:  make(chan struct{}, config.Workers),
	}, nil
}

// Do runs work when its turn comes, the oldest request first, and then returns nil. Otherwise it
// returns ErrFull, ErrTooLate, or the error of a context that was cancelled.
func (s *Shedder) Do(ctx context.Context, work func()) error {
	select {
	case s.admitted <- struct{}{}:
		defer func() { <-s.admitted }()
	default:
		s.full.Add(1)
		return ErrFull
	}

	startBy := s.startBy(ctx)
	select {
	case s.running <- struct{}{}:
		defer func() { <-s.running }()
		// If several cases are ready, as after a pause of the process, select takes any of them.
		if ctx.Err() == nil && time.Now().Before(startBy) {
			work()
			return nil
		}
	case <-time.After(time.Until(startBy)):
	case <-ctx.Done():
	}
	if errors.Is(ctx.Err(), context.Canceled) {
		return ctx.Err()
	}
	s.tooLate.Add(1)
	return ErrTooLate
}

// startBy is the last moment at which the work is worth beginning.
func (s *Shedder) startBy(ctx context.Context) time.Time {
	wait := s.config.MaxWait
	if s.config.Queue == 0 {
		// Each request that is admitted finds a free worker, so only its deadline matters.
		wait = time.Hour
	}
	if deadline, ok := ctx.Deadline(); ok {
		wait = min(wait, time.Until(deadline)-s.config.WorkTime)
	}
	return time.Now().Add(wait)
}

// Handler answers the requests that it sheds with 503, before anything has read their bodies.
// Keep health checks outside it, or a load balancer removes a server that is merely busy.
func (s *Shedder) Handler(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := s.Do(r.Context(), func() { next.ServeHTTP(w, r) }); err != nil {
			w.Header().Set("Retry-After", "1")
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		}
	})
}

// Stats are for metrics. Alert on what is shed, since the latency of the rest looks healthy.
type Stats struct {
	InFlight int    // requests that wait or run
	Full     uint64 // how often Do has returned ErrFull
	TooLate  uint64 // how often Do has returned ErrTooLate
}

// Stats returns the present numbers.
func (s *Shedder) Stats() Stats {
	return Stats{InFlight: len(s.admitted), Full: s.full.Load(), TooLate: s.tooLate.Load()}
}
