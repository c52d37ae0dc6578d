// Package raft lets a fixed group of servers apply the same commands in the same order.
//
// OpenDisk reads what a server has saved, and New makes a Node of it. Serve its Handler, call Run,
// and then use Propose for writes and ReadIndex before reads. The members cannot be changed.
//
// One mutex guards a Node. It is held while the disk syncs, so no message can tell of something
// that is not yet durable. It is never held while the Node waits for the network.
package raft

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"slices"
	"sync"
	"time"
)

var (
	// ErrNotLeader means that the request had no effect. Ask another server.
	ErrNotLeader = errors.New("this server is not the leader")
	// ErrUnknown means that the command is in a log, and a later leader may still commit it.
	ErrUnknown = errors.New("the leader stepped down, and the outcome is unknown")
	// ErrTooLarge means that the command exceeds MaxCommand, and had no effect.
	ErrTooLarge = errors.New("the command is too large")
	// ErrStopped means that Run has ended.
	ErrStopped = errors.New("this server has stopped")
)

// A StateMachine is your application. The Node calls one method at a time, under its mutex.
type StateMachine interface {
	// Apply must have the same effect on every server: no clock, no chance, no order of a map.
	Apply(index uint64, command json.RawMessage) (result any)
	Snapshot() (json.RawMessage, error)
	// Restore replaces the whole state. If it fails, it must have changed nothing.
	Restore(snapshot json.RawMessage) error
}

// Config has the settings of one server.
type Config struct {
	Self            string        // its URL, which is also its name
	Members         []string      // the URLs of all servers, including Self
	Heartbeat       time.Duration // such as 100 ms
	ElectionTimeout time.Duration // such as 1 s; each wait is drawn from this to twice as much
	SnapshotEvery   uint64        // how many entries lie between two snapshots
	Client          *http.Client  // nil means http.DefaultClient
	Trace           io.Writer     // gets a line with the whole log at each change; may be nil
}

func (c Config) validate() error {
	switch distinct := slices.Compact(slices.Sorted(slices.Values(c.Members))); {
	case !slices.Contains(c.Members, c.Self) || len(distinct) != len(c.Members):
		return fmt.Errorf("the members %q must differ, and include %q", c.Members, c.Self)
	case c.Heartbeat <= 0 || c.ElectionTimeout < 3*c.Heartbeat:
		return errors.New("the election timeout must last at least three heartbeats")
	case c.SnapshotEvery == 0:
		return errors.New("there must be at least one entry between two snapshots")
	}
	return nil
}

// A Role is what a server does in its term.
type Role string

const (
	Follower     Role = "follower"
	PreCandidate Role = "pre-candidate"
	Candidate    Role = "candidate"
	Leader       Role = "leader"
)

// A Node is one server of the group.
type Node struct {
	config  Config
	peers   []string // the members without this one
	disk    *Disk
	machine StateMachine
	tasks   sync.WaitGroup
	halted  chan struct{} // is closed when err is set

	mu      sync.Mutex
	err     error         // once it is set, the Node neither saves nor answers
	changed chan struct{} // is closed and replaced to wake the reads that wait

	// These are on disk.
	term     uint64
	vote     string
	log      entryLog
	snapshot Snapshot

	role        Role
	commit      uint64    // all entries up to here are committed, and applied
	deadline    time.Time // when the election timeout ends
	heardLeader time.Time
	installed   int
	traced      string // the last line for Config.Trace

	// Only a leader has these.
	followers []*follower
	opening   uint64              // the index of the first entry of its term
	round     uint64              // grows with each read
	proposals map[uint64]chan any // the callers of Propose, by the index of their entry
}

// Status is what a server says of itself. It may be out of date as soon as it is returned.
type Status struct {
	Role      Role   `json:"role"`
	Term      uint64 `json:"term"`
	Commit    uint64 `json:"commit"`
	Installed int    `json:"installed"` // snapshots that leaders have sent it since its start
}

// Status is for monitoring. Do not decide by it whether a read is fresh: call ReadIndex.
func (n *Node) Status() Status {
	n.mu.Lock()
	defer n.mu.Unlock()
	return Status{n.role, n.term, n.commit, n.installed}
}

// Run takes part in the group until ctx ends or the disk fails. Call it once.
func (n *Node) Run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	n.tasks.Go(func() { n.watchTimeout(ctx) })
	select {
	case <-ctx.Done():
	case <-n.halted:
	}
	cancel()
	n.tasks.Wait()

	n.mu.Lock()
	defer n.mu.Unlock()
	failure := n.err
	n.halt(ErrStopped)
	return failure
}

// become changes the role and the term. The caller saves a new term before it unlocks.
func (n *Node) become(role Role, term uint64) {
	if role == n.role && term == n.term {
		return
	}
	n.role = role
	if term > n.term {
		n.term = term
		n.vote = ""
	} else {
		n.trace()
	}
	slog.Info("raft", "role", role, "term", term, "commit", n.commit, "server", n.config.Self)

	// Whatever it began as a leader is over.
	for _, proposal := range n.proposals {
		close(proposal)
	}
	clear(n.proposals)
	n.followers = nil
	n.notify()
}

// halt ends the Node's work for good. After a failed sync nobody knows what is on the disk, and a
// second sync may report success although the data is gone. Only a restart finds out.
func (n *Node) halt(err error) {
	if err != nil && n.err == nil {
		n.err = err
		n.become(Follower, n.term)
		close(n.halted)
	}
}

func (n *Node) notify() {
	close(n.changed)
	n.changed = make(chan struct{})
}

func (n *Node) majority() int { return len(n.config.Members)/2 + 1 }

// agreed returns the highest number that a majority has reached, counting the leader's own.
func (n *Node) agreed(own uint64, of func(*follower) uint64) uint64 {
	numbers := []uint64{own}
	for _, f := range n.followers {
		numbers = append(numbers, of(f))
	}
	slices.Sort(numbers)
	return numbers[len(numbers)-n.majority()]
}
