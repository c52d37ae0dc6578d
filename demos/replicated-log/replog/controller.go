package replog

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"
)

// An Assignment says who leads, and who may lead next.
type Assignment struct {
	Version int // grows with each change
	Epoch   int // grows with each election
	Leader  string
	ISR     []string // the in-sync replicas, each of which has all committed records
}

// A Heartbeat tells the controller that a broker is alive.
type Heartbeat struct {
	Broker  string
	Version int      // of the assignment that it knows; 0 after a start
	ISR     []string // the change that a leader asks for, or nil
}

// A Controller keeps the assignment, and replaces a silent leader with a member of the ISR.
type Controller struct {
	timeout time.Duration

	mu       sync.Mutex
	journal  *journal[Assignment]
	current  Assignment
	lastSeen time.Time // when the leader was last heard of
}

// OpenController recovers from its file. In a new log, the first broker leads.
func OpenController(path string, brokers []string, timeout time.Duration) (*Controller, error) {
	if len(brokers) == 0 || timeout <= 0 {
		return nil, errors.New("a controller needs brokers, and a timeout above zero")
	}
	// A broker that is named twice would count as two copies.
	distinct := slices.Compact(slices.Sorted(slices.Values(brokers)))
	if len(distinct) != len(brokers) || slices.Contains(brokers, "") {
		return nil, errors.New("each broker needs a name of its own")
	}
	c := &Controller{timeout: timeout, lastSeen: time.Now()}
	c.current = Assignment{Version: 1, Leader: brokers[0], ISR: slices.Clone(brokers)}
	var err error
	if c.journal, err = openJournal(path, func(a Assignment) { c.current = a }); err != nil {
		return nil, err
	}
	return c, nil
}

// Close waits for a write that has begun, and frees the file.
func (c *Controller) Close() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.journal.file.Close()
}

// Heartbeat returns the assignment, after any change that the heartbeat causes.
func (c *Controller) Heartbeat(_ context.Context, beat Heartbeat) (Assignment, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	next := c.current
	isLeader := beat.Broker == next.Leader
	if isLeader {
		c.lastSeen = time.Now()
	}
	switch {
	case isLeader && beat.Version == 0:
		// It has forgotten its last request, which may still arrive. A new version voids that.
		next.Epoch++
	case isLeader && beat.Version == next.Version && beat.ISR != nil:
		next.ISR = beat.ISR
	case time.Since(c.lastSeen) > c.timeout && slices.Contains(next.ISR, beat.Broker):
		isSilent := func(broker string) bool { return broker == next.Leader }
		next.ISR = slices.DeleteFunc(slices.Clone(next.ISR), isSilent)
		next.Leader = beat.Broker
		next.Epoch++
		c.lastSeen = time.Now()
	default:
		return next, nil
	}
	next.Version++
	if err := c.journal.add(next); err != nil {
		return Assignment{}, err
	}
	c.current = next
	return next, nil
}
