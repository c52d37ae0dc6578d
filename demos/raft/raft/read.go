package raft

import "context"

// ReadIndex returns when the state machine has every write that finished before the call. Read
// from it afterwards. It writes nothing to disk, and reads that wait share their heartbeats.
func (n *Node) ReadIndex(ctx context.Context) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	term := n.term
	// Until its first entry is committed, a new leader does not know how much else is.
	index := max(n.commit, n.opening)
	// Only heartbeats that leave after this moment prove that there is no successor yet.
	n.round++
	round := n.round
	n.wakeFollowers()

	for n.leads(term) {
		confirmed := n.agreed(round, func(f *follower) uint64 { return f.round })
		if confirmed >= round && n.commit >= index {
			return nil
		}
		if err := n.waitForChange(ctx); err != nil {
			return err
		}
	}
	return ErrNotLeader
}

// waitForChange frees the mutex while it waits, like a sync.Cond that obeys a context.
func (n *Node) waitForChange(ctx context.Context) error {
	changed := n.changed
	n.mu.Unlock()
	defer n.mu.Lock()
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-changed:
		return nil
	}
}
