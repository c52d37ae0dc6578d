package replog

import (
	"context"
	"fmt"
	"slices"
	"time"
	"unicode/utf8"
)

// A batch must fit into a message, or a follower that has fallen behind would never catch up.
const (
	maxBatch = 500     // records
	maxBytes = 1 << 20 // in a batch, and so in a record; JSON can make six of each
)

// A Position names a record. Another leader may put another record at the same offset.
type Position struct {
	Epoch  int
	Offset int
}

// A Fetch asks for the records from an offset on, and so tells the leader how far a follower is.
type Fetch struct {
	Follower  string
	Epoch     int
	Offset    int
	LastEpoch int // of the follower's last record
}

type progress struct {
	end      int       // of the follower's log
	target   int       // the end of the leader's log when it last answered
	caughtUp time.Time // when the follower last reached its target
}

// Append stores a record on the leader alone, as acks=1 does. For acks=all, call Wait afterwards.
func (b *Broker) Append(record Record) (Position, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !b.isLeader() {
		return Position{}, ErrNotLeader
	}
	if err := record.validate(len(b.log)); err != nil {
		return Position{}, err
	}
	record.Epoch = b.assignment.Epoch
	at := Position{record.Epoch, len(b.log)}
	return at, b.save(Batch{at.Offset, []Record{record}})
}

func (r Record) size() int { return len(r.Value) + len(r.Group) }

// validate takes the length of the log.
func (r Record) validate(end int) error {
	switch {
	// JSON would replace other bytes, so the record would differ on the followers and on the disk.
	case !utf8.ValidString(r.Value) || !utf8.ValidString(r.Group) || r.size() > maxBytes:
		return fmt.Errorf("%w: it must be UTF-8, and at most %d bytes", ErrInvalid, maxBytes)
	case r.Group != "" && r.Value != "":
		return fmt.Errorf("%w: consumers would skip a value that has a group", ErrInvalid)
	case r.Next < 0 || r.Next > end:
		return fmt.Errorf("%w: the log has no offset %d", ErrInvalid, r.Next)
	}
	return nil
}

// Wait returns nil when the record is committed. After an error it may survive or not.
func (b *Broker) Wait(ctx context.Context, at Position) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	err := b.await(ctx, func() bool {
		return b.assignment.Epoch != at.Epoch || b.watermark > at.Offset
	})
	if b.assignment.Epoch != at.Epoch {
		return ErrNotLeader
	}
	return err
}

// Fetch answers a follower. If there is nothing new, it waits up to a tick.
func (b *Broker) Fetch(ctx context.Context, request Fetch) (Batch, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !b.isLeader() || b.assignment.Epoch != request.Epoch || request.Offset < 0 {
		return Batch{}, ErrNotLeader
	}
	from := request.Offset
	if from > len(b.log) || b.epochBefore(from) != request.LastEpoch {
		// The follower has records that this leader never got. It cuts them off, and asks again.
		from = max(min(from-1, len(b.log)), 0)
		for b.epochBefore(from) > max(request.LastEpoch, 0) {
			from--
		}
		return Batch{From: from}, nil
	}
	follower := b.followers[request.Follower]
	follower.end = max(follower.end, from)
	if from >= follower.target {
		follower.caughtUp = time.Now()
	}
	follower.target = len(b.log)
	b.followers[request.Follower] = follower
	b.advance()

	ctx, cancel := context.WithTimeout(ctx, b.config.Tick)
	defer cancel()
	// The end of the wait is no failure: the batch is then empty.
	_ = b.await(ctx, func() bool {
		return b.assignment.Epoch != request.Epoch || len(b.log) > from
	})
	if b.assignment.Epoch != request.Epoch {
		return Batch{}, ErrNotLeader
	}
	return Batch{from, firstBatch(b.log[from:])}, nil
}

// firstBatch returns a copy of as many records as fit into a batch.
func firstBatch(records []Record) []Record {
	size := 0
	for i, record := range records {
		size += record.size()
		if i == maxBatch || i > 0 && size > maxBytes {
			return slices.Clone(records[:i])
		}
	}
	return slices.Clone(records)
}

// advance raises the high watermark to the shortest log in the ISR, and wakes all who wait.
func (b *Broker) advance() {
	if b.isLeader() && len(b.assignment.ISR) >= b.config.MinInSync {
		shortest := len(b.log)
		// The controller may have accepted the proposal already, and may elect any of its members.
		for _, name := range slices.Concat(b.assignment.ISR, b.proposed) {
			if name != b.config.Name {
				shortest = min(shortest, b.followers[name].end)
			}
		}
		b.watermark = max(b.watermark, shortest)
	}
	close(b.changed)
	b.changed = make(chan struct{})
}

// propose decides which ISR to ask for. The leader must not drop a follower by itself, because
// the controller could still elect that one.
func (b *Broker) propose() {
	if !b.isLeader() || b.proposed != nil {
		return
	}
	isr := []string{b.config.Name}
	for name, follower := range b.followers {
		keepsUp := time.Since(follower.caughtUp) < 4*b.config.Tick
		// An earlier leader may have committed any inherited record, so a newcomer needs them all.
		hasAll := follower.end >= max(b.watermark, b.inherited)
		mayLead := hasAll || slices.Contains(b.assignment.ISR, name)
		if name != b.config.Name && keepsUp && mayLead {
			isr = append(isr, name)
		}
	}
	slices.Sort(isr)
	if !slices.Equal(isr, b.assignment.ISR) {
		b.proposed = isr
	}
}
