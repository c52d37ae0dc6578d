// Package bulkhead limits how many calls of one kind are in flight, and rejects the rest at once.
// Work that becomes slow then fills only its own slots, and not everything that a service has.
package bulkhead

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
)

// ErrFull means that the call was not made.
var ErrFull = errors.New("the bulkhead is full")

// A Bulkhead guards one dependency or one kind of request. Make it with New, and share it among
// all goroutines.
type Bulkhead struct {
	slots    chan struct{} // has an element for each call in flight
	rejected atomic.Uint64
}

// New returns a bulkhead that lets so many calls run at once.
func New(slots int) (*Bulkhead, error) {
	if slots < 1 {
		return nil, fmt.Errorf("a bulkhead needs at least one slot, and not %d", slots)
	}
	return &Bulkhead{slots: make(chan struct{}, slots)}, nil
}

// Do makes the call and returns its error, or returns ErrFull at once.
//
// The slot is taken until the call returns, even if ctx ends before: a call that still runs still
// holds what the bulkhead protects. So give the call a timeout, and read the whole answer in it.
func (b *Bulkhead) Do(ctx context.Context, call func(context.Context) error) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	select {
	case b.slots <- struct{}{}:
		defer func() { <-b.slots }()
		return call(ctx)
	default:
		// Waiting for a slot would hold the caller's worker, just as the slow call does.
		b.rejected.Add(1)
		return ErrFull
	}
}

// Stats are for metrics. If calls to a healthy dependency are rejected, it needs more slots.
type Stats struct {
	Slots    int
	InUse    int
	Rejected uint64 // since New
}

// Stats returns the present numbers.
func (b *Bulkhead) Stats() Stats {
	return Stats{Slots: cap(b.slots), InUse: len(b.slots), Rejected: b.rejected.Load()}
}
