// Package snowflake makes unique 64-bit IDs from a timestamp, a worker number and a sequence.
//
// The IDs of one worker number ascend, also if the clock steps back, and also across a restart.
// You must make sure that no two generators have the same worker number at the same time.
package snowflake

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"
)

const (
	timestampBits = 41
	workerBits    = 10
	sequenceBits  = 12

	// MaxWorker is the highest worker number.
	MaxWorker    = 1<<workerBits - 1
	maxSequence  = 1<<sequenceBits - 1
	maxTimestamp = 1<<timestampBits - 1

	// reserve is how many milliseconds a new high-water mark is ahead of the clock.
	reserve = 500
)

// Epoch is the timestamp 0 in Unix milliseconds, the start of 2000. Before your first ID you may
// choose a later one, so that the 69 years of timestamps last longer. Never change it afterwards.
const Epoch = 946_684_800_000

// An ID is never negative. In JSON, send it as a string: JavaScript would round the number.
type ID int64

// Join packs the three fields, each of which must fit into its bits.
func Join(timestamp, worker, sequence int64) ID {
	return ID(timestamp<<(workerBits+sequenceBits) | worker<<sequenceBits | sequence)
}

// Split returns the three fields.
func (id ID) Split() (timestamp, worker, sequence int64) {
	n := int64(id)
	return n >> (workerBits + sequenceBits), n >> sequenceBits & MaxWorker, n & maxSequence
}

// String returns the three fields, as in 1500-7-0.
func (id ID) String() string {
	timestamp, worker, sequence := id.Split()
	return fmt.Sprintf("%d-%d-%d", timestamp, worker, sequence)
}

// A Store keeps the high-water mark of one worker number: a timestamp that no ID has reached.
type Store interface {
	// Load returns 0 if no mark has ever been saved.
	Load(ctx context.Context) (int64, error)
	// Save returns nil only when the mark is durable. If a call that has failed can still take
	// effect later, as in a database, it must never lower the mark.
	Save(ctx context.Context, mark int64) error
}

// A Generator is safe for concurrent use.
type Generator struct {
	worker int64
	store  Store
	now    func() time.Time

	mu        sync.Mutex
	timestamp int64 // of the last ID
	sequence  int64 // of the last ID
	mark      int64 // all IDs have a lower timestamp
}

// New returns a generator that goes on from the mark in the store. Pass time.Now as its clock.
func New(ctx context.Context, worker int64, store Store, now func() time.Time) (*Generator, error) {
	if worker < 0 || worker > MaxWorker {
		return nil, fmt.Errorf("the worker number %d is not between 0 and %d", worker, MaxWorker)
	}
	if store == nil || now == nil {
		return nil, errors.New("a generator needs a store and a clock")
	}
	mark, err := store.Load(ctx)
	if err != nil {
		return nil, fmt.Errorf("load the high-water mark: %w", err)
	}
	// The previous process may have used every ID below the mark.
	return &Generator{
		worker: worker, store: store, now: now,
		timestamp: mark - 1, sequence: maxSequence, mark: mark,
	}, nil
}

// Next returns a new ID. It never waits for the clock, and about twice a second for the store.
func (g *Generator) Next(ctx context.Context) (ID, error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	clock := g.now().UnixMilli() - Epoch
	timestamp := clock
	var sequence int64
	if clock <= g.timestamp {
		// It is the same millisecond, or the clock has stepped back. Go on from the last ID.
		timestamp = g.timestamp
		sequence = g.sequence + 1
		if sequence > maxSequence {
			timestamp++
			sequence = 0
		}
	}
	if timestamp > maxTimestamp {
		return 0, fmt.Errorf("the timestamp %d does not fit into an ID", timestamp)
	}
	if timestamp >= g.mark {
		// Counting from the clock keeps a series of quick restarts from pushing the mark ahead.
		mark := max(clock+reserve, timestamp+1)
		if err := g.store.Save(ctx, mark); err != nil {
			return 0, fmt.Errorf("save the high-water mark: %w", err)
		}
		g.mark = mark
	}
	g.timestamp = timestamp
	g.sequence = sequence
	return Join(timestamp, g.worker, sequence), nil
}
