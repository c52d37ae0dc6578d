// Package replog is one partition of a replicated log, after Kafka's design. Followers fetch from
// a leader, a record is committed when all in-sync replicas have it, and a Controller picks the
// next leader among those. Unlike Kafka, a broker syncs each record to its disk.
package replog

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"time"
)

var (
	// ErrNotLeader means that the caller must look for the leader elsewhere.
	ErrNotLeader = errors.New("not the leader")
	// ErrInvalid means that the record was not stored, and that a retry cannot help.
	ErrInvalid = errors.New("the record is invalid")
)

// A Record has a producer's value or, if it names a group, the offset that this has committed.
type Record struct {
	Epoch int
	Value string `json:",omitempty"`
	Group string `json:",omitempty"`
	Next  int    `json:",omitempty"`
}

// A Batch replaces all records from an offset on.
type Batch struct {
	From    int
	Records []Record
}

// Config has the settings of a broker. All are required.
type Config struct {
	Name      string
	MinInSync int           // with fewer in-sync replicas, nothing is committed
	Tick      time.Duration // between heartbeats; a call may take two, and a follower may lag four
	Heartbeat func(ctx context.Context, beat Heartbeat) (Assignment, error)
	Fetch     func(ctx context.Context, leader string, request Fetch) (Batch, error)
}

// A Broker keeps one copy of the log, and leads or follows as the controller says.
type Broker struct {
	config Config

	mu         sync.Mutex
	journal    *journal[Batch]
	log        []Record
	assignment Assignment
	changed    chan struct{} // is closed and replaced at each change

	// These matter only to a leader.
	watermark int // the records below it are committed
	inherited int // the length of the log at the election
	followers map[string]progress
	proposed  []string // the ISR that it has asked for, until the assignment changes
}

// Open recovers a broker from its file. It takes part once Run is called.
func Open(path string, config Config) (b *Broker, err error) {
	if config.Name == "" || config.MinInSync < 1 || config.Tick <= 0 ||
		config.Heartbeat == nil || config.Fetch == nil {
		return nil, errors.New("a broker needs all its settings, with numbers above zero")
	}
	b = &Broker{config: config, changed: make(chan struct{})}
	if b.journal, err = openJournal(path, b.apply); err != nil {
		return nil, err
	}
	return b, nil
}

// Close waits for a write that has begun, and frees the file.
func (b *Broker) Close() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.journal.file.Close()
}

// Run sends heartbeats and follows the leader, until ctx ends.
func (b *Broker) Run(ctx context.Context) {
	var loops sync.WaitGroup
	loops.Go(func() { b.repeat(ctx, b.config.Tick, b.heartbeat) })
	loops.Go(func() { b.repeat(ctx, 0, b.follow) })
	loops.Wait()
}

func (b *Broker) repeat(
	ctx context.Context, pause time.Duration, step func(context.Context) error,
) {
	for ctx.Err() == nil {
		wait := pause
		if err := step(ctx); err != nil {
			slog.Debug("the broker will try again", "err", err)
			wait = b.config.Tick
		}
		select {
		case <-ctx.Done():
		case <-time.After(wait):
		}
	}
}

func (b *Broker) heartbeat(ctx context.Context) error {
	b.mu.Lock()
	b.propose()
	beat := Heartbeat{b.config.Name, b.assignment.Version, b.proposed}
	broken := b.journal.broken
	b.mu.Unlock()
	if broken != nil {
		return broken // silence lets the controller replace a leader whose disk has failed
	}
	ctx, cancel := context.WithTimeout(ctx, 2*b.config.Tick)
	defer cancel()
	next, err := b.config.Heartbeat(ctx, beat)
	if err != nil || next.Version <= beat.Version {
		return err
	}

	b.mu.Lock()
	defer b.mu.Unlock()
	if next.Epoch != b.assignment.Epoch || beat.Version == 0 {
		b.inherited = len(b.log)
		b.followers = map[string]progress{}
		for _, name := range next.ISR {
			b.followers[name] = progress{caughtUp: time.Now()}
		}
	}
	b.assignment = next
	b.proposed = nil
	b.advance()
	return nil
}

// follow waits until this broker is a follower, and fetches once.
func (b *Broker) follow(ctx context.Context) error {
	b.mu.Lock()
	err := b.await(ctx, func() bool { return b.assignment.Version > 0 && !b.isLeader() })
	leader := b.assignment.Leader
	request := Fetch{b.config.Name, b.assignment.Epoch, len(b.log), b.epochBefore(len(b.log))}
	b.mu.Unlock()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, 2*b.config.Tick)
	defer cancel()
	batch, err := b.config.Fetch(ctx, leader, request)
	if err != nil {
		return err
	}

	b.mu.Lock()
	defer b.mu.Unlock()
	isEmpty := batch.From == len(b.log) && len(batch.Records) == 0
	if isEmpty || b.assignment.Epoch != request.Epoch {
		return nil
	}
	return b.save(batch)
}

func (b *Broker) isLeader() bool { return b.assignment.Leader == b.config.Name }

func (b *Broker) epochBefore(offset int) int {
	if offset == 0 {
		return 0
	}
	return b.log[offset-1].Epoch
}

func (b *Broker) save(batch Batch) error {
	if err := b.journal.add(batch); err != nil {
		return err
	}
	b.apply(batch)
	b.advance()
	return nil
}

func (b *Broker) apply(batch Batch) {
	b.log = append(b.log[:batch.From], batch.Records...)
}

// await needs the lock, and releases it while it waits for changes.
func (b *Broker) await(ctx context.Context, isDone func() bool) error {
	for !isDone() {
		if err := ctx.Err(); err != nil {
			return err
		}
		changed := b.changed
		b.mu.Unlock()
		select {
		case <-changed:
		case <-ctx.Done():
		}
		b.mu.Lock()
	}
	return nil
}
