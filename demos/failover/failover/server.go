// Package failover copies a list of writes from a primary to its replicas, and replaces a silent
// primary without losing a confirmed write. A write waits for a majority of the servers, and a
// Monitor fences a majority before it promotes one.
package failover

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
)

var (
	// ErrNotPrimary means that the caller must look for the primary elsewhere.
	ErrNotPrimary = errors.New("not the primary")
	// ErrInvalid means that the write was not stored, and that a retry cannot help.
	ErrInvalid = errors.New("a write must be UTF-8, and at most 256 KiB")
)

// A Status says how far a server has got.
type Status struct {
	Promised  int // it rejects the primaries of lower epochs
	Epoch     int // its writes are a copy of those of this epoch's primary
	Offset    int // how many writes it has
	IsPrimary bool
	Collected int // only from Copy: how many writes of a new primary it has, but cannot store yet
}

// A Batch has some writes of an epoch's primary from an offset on.
type Batch struct {
	Epoch     int
	From      int
	Writes    []string
	Inherited int `json:",omitempty"` // how many writes the primary had at its promotion
}

// A Peer is a Server, or the client of one.
type Peer interface {
	Fence(ctx context.Context, epoch int) (Status, error)
	Promote(ctx context.Context, epoch int) (Status, error)
	Copy(ctx context.Context, batch Batch) (Status, error)
	Status(ctx context.Context) (Status, error)
}

type change struct {
	Promised int
	Batch    *Batch `json:",omitempty"`
}

// A Server is a replica until it is promoted, and again after each restart.
type Server struct {
	peers []Peer

	mu      sync.Mutex
	journal *journal[change]
	status  Status
	writes  []string
	draft   Batch         // the writes of a new primary, until they can replace these
	changed chan struct{} // is closed and replaced at each change

	// These matter only to a primary.
	inherited int
	copied    []int // for each peer, its offset in this primary's epoch, or -1
	collected []int // for each peer, the length of its draft
}

// Open recovers a server from its file. The peers are all other servers.
func Open(path string, peers []Peer) (s *Server, err error) {
	s = &Server{peers: peers, changed: make(chan struct{})}
	if s.journal, err = openJournal(path, s.apply); err != nil {
		return nil, err
	}
	return s, nil
}

// Close waits for a write that has begun, and frees the file.
func (s *Server) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.journal.file.Close()
}

// Status fails if the disk has failed, so that a monitor replaces such a primary.
func (s *Server) Status(context.Context) (Status, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.status, s.journal.broken
}

// Fence promises to reject all earlier primaries. It grants an epoch only once, so at most one
// monitor wins a majority for it.
func (s *Server) Fence(_ context.Context, epoch int) (Status, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if epoch <= s.status.Promised {
		return Status{}, fmt.Errorf("epoch %d is taken", epoch)
	}
	return s.save(change{Promised: epoch})
}

// Promote makes this server the primary of the epoch in which it was fenced.
func (s *Server) Promote(_ context.Context, epoch int) (Status, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if epoch != s.status.Promised || epoch == s.status.Epoch {
		return Status{}, fmt.Errorf("epoch %d is not open", epoch)
	}
	if _, err := s.save(change{epoch, &Batch{Epoch: epoch, From: len(s.writes)}}); err != nil {
		return Status{}, err
	}
	s.status.IsPrimary = true
	s.inherited = len(s.writes)
	s.copied = slices.Repeat([]int{-1}, len(s.peers))
	s.collected = make([]int, len(s.peers))
	return s.status, nil
}

// Copy stores a batch if it fits. Either way, the status tells the primary what to send next.
func (s *Server) Copy(_ context.Context, batch Batch) (Status, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case batch.Epoch < s.status.Promised:
		return s.status, nil
	case batch.Epoch > s.status.Epoch:
		// A new primary replaces all writes, since some of them may never have reached it.
		return s.collect(batch)
	case batch.From != len(s.writes):
		return s.status, nil
	}
	return s.save(change{batch.Epoch, &batch})
}

// collect keeps the old writes and their epoch until it has all that the new primary inherited.
// With the new epoch and only some of them, it could be promoted without a confirmed write.
func (s *Server) collect(batch Batch) (Status, error) {
	if s.draft.Epoch != batch.Epoch {
		s.draft = Batch{Epoch: batch.Epoch}
	}
	if batch.From == len(s.draft.Writes) {
		s.draft.Writes = append(s.draft.Writes, batch.Writes...)
	}
	if len(s.draft.Writes) < batch.Inherited {
		status := s.status
		status.Collected = len(s.draft.Writes)
		return status, nil
	}
	whole := s.draft
	s.draft = Batch{}
	return s.save(change{whole.Epoch, &whole})
}

// save changes the disk first, so that no answer shows what a crash could undo.
func (s *Server) save(c change) (Status, error) {
	if err := s.journal.add(c); err != nil {
		return Status{}, err
	}
	s.apply(c)
	s.notify()
	return s.status, nil
}

func (s *Server) apply(c change) {
	if c.Promised > s.status.Promised {
		s.status.Promised = c.Promised
		s.status.IsPrimary = false
	}
	if c.Batch != nil {
		s.writes = append(s.writes[:c.Batch.From], c.Batch.Writes...)
		s.status.Epoch = c.Batch.Epoch
		s.status.Offset = len(s.writes)
	}
}

func (s *Server) notify() {
	close(s.changed)
	s.changed = make(chan struct{})
}
