package failover

import (
	"context"
	"slices"
	"sync"
	"time"
	"unicode/utf8"
)

// maxBytes limits a batch, and so a write. A batch that did not fit into a message would keep its
// replica behind for ever. JSON can make six bytes of each.
const maxBytes = 256 << 10

// Append stores a write on the primary alone. Confirm it only after Wait, which takes the result.
func (s *Server) Append(write string) (Status, error) {
	// JSON would replace other bytes, so the write would differ on the replicas and on the disk.
	if !utf8.ValidString(write) || len(write) > maxBytes {
		return Status{}, ErrInvalid
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.status.IsPrimary {
		return Status{}, ErrNotPrimary
	}
	epoch := s.status.Epoch
	return s.save(change{epoch, &Batch{Epoch: epoch, From: len(s.writes), Writes: []string{write}}})
}

// Wait returns nil when a majority has the write. After an error it may survive or not.
func (s *Server) Wait(ctx context.Context, appended Status) error {
	var isReplaced bool
	err := s.await(ctx, func() bool {
		isReplaced = !s.status.IsPrimary || s.status.Epoch != appended.Epoch
		return isReplaced || s.confirmed() >= appended.Offset
	})
	if isReplaced {
		return ErrNotPrimary
	}
	return err
}

// Writes returns the confirmed writes. A new primary may not know them all yet, and one that was
// replaced without noticing lacks the latest.
func (s *Server) Writes() ([]string, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.status.IsPrimary {
		return nil, ErrNotPrimary
	}
	return slices.Clone(s.writes[:max(s.confirmed(), 0)]), nil
}

// confirmed is the highest offset that a majority has reached.
func (s *Server) confirmed() int {
	offsets := append(slices.Clone(s.copied), len(s.writes))
	slices.Sort(offsets)
	return offsets[(len(offsets)-1)/2]
}

// Run sends writes to the replicas whenever this server is the primary, until ctx ends.
// The timeout limits each call, and is also the shortest time between two calls that fail.
func (s *Server) Run(ctx context.Context, timeout time.Duration) {
	var senders sync.WaitGroup
	for peer := range s.peers {
		senders.Go(func() {
			for ctx.Err() == nil {
				s.send(ctx, peer, timeout)
			}
		})
	}
	senders.Wait()
}

// send waits until the peer lacks something, and sends one batch.
func (s *Server) send(ctx context.Context, peer int, timeout time.Duration) {
	var batch Batch
	err := s.await(ctx, func() bool {
		if !s.status.IsPrimary || s.copied[peer] == len(s.writes) {
			return false
		}
		from := max(s.copied[peer], s.collected[peer])
		batch = Batch{s.status.Epoch, from, firstBatch(s.writes[from:]), s.inherited}
		return true
	})
	if err != nil {
		return
	}
	call, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	status, err := s.peers[peer].Copy(call, batch)
	if err != nil {
		<-call.Done()
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.status.Epoch != batch.Epoch: // the answer is for an earlier time as the primary
	case status.Promised > batch.Epoch:
		s.status.IsPrimary = false
	case status.Epoch == batch.Epoch:
		s.copied[peer] = status.Offset
	default:
		s.copied[peer] = -1
		s.collected[peer] = status.Collected
	}
	s.notify()
}

// firstBatch returns a copy of as many writes as fit into a batch.
func firstBatch(writes []string) []string {
	size := 0
	for i, write := range writes {
		size += len(write) + 1 // An empty write needs punctuation too.
		if i > 0 && size > maxBytes {
			return slices.Clone(writes[:i])
		}
	}
	return slices.Clone(writes)
}

// await calls isDone under the lock, now and after each change, until it returns true.
func (s *Server) await(ctx context.Context, isDone func() bool) error {
	for {
		s.mu.Lock()
		done := isDone()
		changed := s.changed
		s.mu.Unlock()
		if done {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}
