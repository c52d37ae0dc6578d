// Package quorum keeps each key on several replicas, without a leader, so that it behaves like a
// single copy. This is the register of Attiya, Bar-Noy and Dolev.
package quorum

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"
	"unicode/utf8"
)

// maxValue keeps a value from being stored on the local replica while no message can carry it.
const maxValue = 1 << 20

var (
	// ErrNoQuorum means that too few replicas have answered.
	ErrNoQuorum = errors.New("no quorum")
	// ErrInvalid means that nothing was written, and that a retry cannot help.
	ErrInvalid = errors.New("a value must be UTF-8, and at most 1 MiB")
)

// A Version is a value with its place among the writes of its key. The zero Version stands for a
// key that was never written.
type Version struct {
	Counter uint64 `json:"counter"`
	Tie     uint64 `json:"tie"` // is random, and orders two writes that chose the same counter
	Value   string `json:"value"`
}

func compare(a, b Version) int {
	return cmp.Or(cmp.Compare(a.Counter, b.Counter), cmp.Compare(a.Tie, b.Tie))
}

// A Replica is a Store, or the client of one on another server.
type Replica interface {
	// Offer stores the version durably if it is newer, and returns what the replica has then.
	// So an offer of the zero Version only reads.
	Offer(ctx context.Context, key string, version Version) (Version, error)
}

// A Coordinator reads and writes at quorums. Any number of them may use the same replicas, but
// all with the same r and w, or one's reads could miss another's writes.
type Coordinator struct {
	replicas []Replica
	r, w     int
	timeout  time.Duration
	calls    sync.WaitGroup
}

// New returns a coordinator that waits for r replicas when it reads, and for w when it writes.
// The timeout limits each call of a replica.
func New(replicas []Replica, r, w int, timeout time.Duration) (*Coordinator, error) {
	n := len(replicas)
	if r > n || w > n || r+w <= n {
		return nil, fmt.Errorf("r = %d and w = %d must be at most n = %d, and r + w more", r, w, n)
	}
	if timeout <= 0 {
		return nil, fmt.Errorf("the timeout %v must be above zero", timeout)
	}
	return &Coordinator{replicas: slices.Clone(replicas), r: r, w: w, timeout: timeout}, nil
}

// Write replaces the value. An error is no rollback: the value may still appear later.
func (c *Coordinator) Write(ctx context.Context, key, value string) error {
	// JSON would replace other bytes, so the value would differ among the replicas.
	if !utf8.ValidString(value) || len(value) > maxValue {
		return ErrInvalid
	}
	// Counting on from the newest version orders the writes without a clock.
	newest, _, err := c.Peek(ctx, key)
	if err != nil {
		return err
	}
	return c.store(ctx, key, Version{newest.Counter + 1, rand.Uint64(), value})
}

// Read returns a version that is at least as new as that of each finished write or read.
func (c *Coordinator) Read(ctx context.Context, key string) (Version, error) {
	newest, copies, err := c.Peek(ctx, key)
	if err != nil {
		return Version{}, err
	}
	if newest.Counter > 0 && copies < c.w {
		// Its write may have reached only one replica, which the next read might not ask.
		if err := c.store(ctx, key, newest); err != nil {
			return Version{}, err
		}
	}
	return newest, nil
}

// Peek returns the newest version among r replicas, and how many of them have it. It finds each
// confirmed write, but a later Peek may return an older version than this one.
func (c *Coordinator) Peek(ctx context.Context, key string) (newest Version, copies int, _ error) {
	answers, err := c.ask(ctx, key, Version{}, c.r)
	if err != nil {
		return Version{}, 0, fmt.Errorf("read %q: %w", key, err)
	}
	newest = slices.MaxFunc(answers, compare)
	for _, answer := range answers {
		if answer == newest {
			copies++
		}
	}
	return newest, copies, nil
}

func (c *Coordinator) store(ctx context.Context, key string, version Version) error {
	if _, err := c.ask(ctx, key, version, c.w); err != nil {
		return fmt.Errorf("store %q: %w", key, err)
	}
	return nil
}

// ask offers the version to all replicas at once, and returns when enough have answered.
func (c *Coordinator) ask(ctx context.Context, key string, v Version, need int) ([]Version, error) {
	answered := make(chan Version, len(c.replicas))
	failed := make(chan error, len(c.replicas))
	for _, replica := range c.replicas {
		c.calls.Go(func() {
			// The call outlives the request, or else the slowest replica would miss every write.
			call, cancel := context.WithTimeout(context.WithoutCancel(ctx), c.timeout)
			defer cancel()
			if answer, err := replica.Offer(call, key, v); err != nil {
				failed <- err
			} else {
				answered <- answer
			}
		})
	}
	var answers []Version
	for failures := 0; len(answers) < need; {
		select {
		case answer := <-answered:
			answers = append(answers, answer)
		case err := <-failed:
			if failures++; len(c.replicas)-failures < need {
				return nil, fmt.Errorf("%w: %w", ErrNoQuorum, err)
			}
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	return answers, nil
}

// Wait waits for the calls that have outlived their requests. No request may run meanwhile.
func (c *Coordinator) Wait() {
	c.calls.Wait()
}
