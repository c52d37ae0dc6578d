package scale

import (
	"context"
	"errors"
	"fmt"
)

// ErrFull means that the pool holds as many requests as it may.
var ErrFull = errors.New("too many requests are in flight")

// Do calls send with the address of an instance. If none has room, as during a cold start, it
// holds the request until one has or ctx ends. No instance is stopped while send uses it.
func (p *Pool) Do(ctx context.Context, send func(address string) error) error {
	if !p.admit() {
		return ErrFull
	}
	defer p.change(func() { p.inFlight-- })
	in, changed := p.pick()
	for in == nil {
		select {
		case <-ctx.Done():
			// The start goes on, so that the caller's next try finds the instance warm.
			return fmt.Errorf("wait for an instance: %w", ctx.Err())
		case <-changed:
			in, changed = p.pick()
		}
	}
	defer p.change(func() {
		if in.busy--; in.busy == 0 && in.isDraining {
			in.stop()
		}
	})
	return send(in.address)
}

// admit counts a request from its arrival, so the scaler sees demand even without an instance.
func (p *Pool) admit() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.inFlight >= p.config.MaxInFlight {
		return false
	}
	p.inFlight++
	p.peak = max(p.peak, p.inFlight)
	if len(p.instances) == 0 {
		select {
		case p.wake <- struct{}{}:
		default:
		}
	}
	return true
}

// pick takes a place on the least busy instance. The channel tells when to try again.
func (p *Pool) pick() (best *instance, changed <-chan struct{}) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, in := range p.instances {
		hasRoom := in.address != "" && !in.isDraining && in.busy < p.config.Limit
		if hasRoom && (best == nil || in.busy < best.busy) {
			best = in
		}
	}
	if best != nil {
		best.busy++
	}
	return best, p.changed
}
