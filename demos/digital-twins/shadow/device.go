package shadow

import (
	"context"
	"crypto/rand"
	"fmt"
	"log/slog"
	"time"
)

// A Device is the device's side. Its control loop reads State().Value, also while it is offline.
type Device[T any] struct{ stored[Reported[T]] }

// An Exchange carries a report to Twin.Report, and its answer back. It needs a timeout.
type Exchange[T any] func(context.Context, Reported[T]) (Desired[T], error)

// NewDevice continues from the state that was saved last. Save must store it durably.
func NewDevice[T any](saved Reported[T], save func(Reported[T]) error) *Device[T] {
	// A new twin has the version 0, and would take the first report for one that it knows.
	saved.Version = max(saved.Version, 1)
	return &Device[T]{stored[Reported[T]]{state: saved, save: save}}
}

// SetByHand makes a change on the device itself.
func (d *Device[T]) SetByHand(value T) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	next := d.state
	next.Value = value
	next.Version++
	next.ByHand++
	return d.commit(next)
}

// Apply obeys a new command, unless the app gave it without knowing of a change by hand.
func (d *Device[T]) Apply(command Desired[T]) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if command.Version <= d.state.Handled {
		return nil
	}
	next := d.state
	next.Version++
	next.Handled = command.Version
	next.Command = command.ID
	next.Cancelled = command.ByHand != d.state.ByHand
	if !next.Cancelled {
		next.Value = command.Value
	}
	return d.commit(next)
}

// Sync exchanges whole states, so it needs no special case for the time after an outage.
func (d *Device[T]) Sync(ctx context.Context, exchange Exchange[T]) error {
	if err := d.ensureID(); err != nil {
		return err
	}
	command, err := exchange(ctx, d.State())
	if err != nil {
		return fmt.Errorf("reach the twin: %w", err)
	}
	return d.Apply(command)
}

// ensureID names a new device, and saves the name before the twin hears of it.
func (d *Device[T]) ensureID() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.state.Device != "" {
		return nil
	}
	next := d.state
	next.Device = rand.Text()
	next.Version++
	return d.commit(next)
}

// Run syncs after each interval, until ctx ends.
func (d *Device[T]) Run(ctx context.Context, exchange Exchange[T], interval time.Duration) {
	for ctx.Err() == nil {
		if err := d.Sync(ctx, exchange); err != nil && ctx.Err() == nil {
			slog.Warn("the device will sync again", "err", err)
		}
		select {
		case <-ctx.Done():
		case <-time.After(interval):
		}
	}
}
