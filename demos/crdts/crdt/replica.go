package crdt

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"time"
)

// A State has a merge that is commutative, associative and idempotent, and changes neither side.
// It must survive a round trip through JSON.
type State[T any] interface {
	Merge(T) T
}

// A Replica keeps a state in a file. Nobody sees a change before it is on the disk.
type Replica[T State[T]] struct {
	path string
	id   string

	mu      sync.Mutex
	lock    *os.File // is nil after Close
	current saved[T]
	encoded []byte // what the file has
}

// saved is the content of the file.
type saved[T any] struct {
	State T
}

// Open recovers a replica from its file, if there is one, and gives it a new identity. The file
// may be a backup or a copy, and under its old identity it would use numbers a second time.
func Open[T State[T]](path string) (*Replica[T], error) {
	// Each change replaces the state's file, so the lock needs another.
	lock, err := os.Create(path + ".lock")
	if err != nil {
		return nil, err
	}
	r := &Replica[T]{path: path, id: rand.Text(), lock: lock}
	if err := r.load(); err != nil {
		return nil, errors.Join(fmt.Errorf("load %s: %w", path, err), r.Close())
	}
	return r, nil
}

func (r *Replica[T]) load() error {
	// Two replicas on one file would overwrite each other's changes.
	if err := syscall.Flock(int(r.lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		return fmt.Errorf("another replica may be using it: %w", err)
	}
	data, err := os.ReadFile(r.path)
	if err == nil {
		err = json.Unmarshal(data, &r.current)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	// The last process may have been killed before its last sync, so this one saves again.
	return r.Update(func(_ string, state T) T { return state })
}

// Close frees the file. Updates that come later fail.
func (r *Replica[T]) Close() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	err := r.lock.Close()
	r.lock = nil
	return err
}

// State returns the current state, which the caller must not change.
func (r *Replica[T]) State() T {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.current.State
}

// Update replaces the state with the result of change, which gets this replica's identity.
// After an error the change may still appear, at the next start.
func (r *Replica[T]) Update(change func(id string, state T) T) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.lock == nil {
		return fs.ErrClosed
	}
	next := saved[T]{change(r.id, r.current.State)}
	encoded, err := json.Marshal(next)
	if err != nil || bytes.Equal(encoded, r.encoded) {
		return err
	}
	if err := replace(r.path, encoded); err != nil {
		return fmt.Errorf("save %s: %w", r.path, err)
	}
	r.current = next
	r.encoded = encoded
	return nil
}

// An Updater is a Replica, or something else that keeps a state.
type Updater[T any] interface {
	Update(change func(id string, state T) T) error
}

// Pull merges the state of one peer.
func Pull[T State[T]](
	ctx context.Context, into Updater[T], peer func(context.Context) (T, error),
) error {
	theirs, err := peer(ctx)
	if err != nil {
		return fmt.Errorf("ask a peer: %w", err)
	}
	return into.Update(func(_ string, ours T) T { return ours.Merge(theirs) })
}

// Follow is anti-entropy: it pulls from one peer in each interval, until ctx ends. It remembers
// nothing between two pulls, since the next whole state makes up for any that was lost.
func Follow[T State[T]](
	ctx context.Context, into Updater[T], peer func(context.Context) (T, error),
	interval time.Duration,
) {
	for ctx.Err() == nil {
		round, cancel := context.WithTimeout(ctx, interval)
		if err := Pull(round, into, peer); err != nil && ctx.Err() == nil {
			slog.Warn("anti-entropy will try again", "err", err)
		}
		<-round.Done()
		cancel()
	}
}

// replace leaves either the old file or the new one, whenever the power fails.
func replace(path string, data []byte) error {
	draft, err := os.Create(path + ".new")
	if err != nil {
		return err
	}
	_, err = draft.Write(data)
	if err := errors.Join(err, draft.Sync(), draft.Close()); err != nil {
		return err
	}
	if err := os.Rename(draft.Name(), path); err != nil {
		return err
	}
	dir, err := os.Open(filepath.Dir(path))
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}
