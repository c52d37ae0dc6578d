package raft

import (
	"encoding/json"
	"fmt"
)

// A Snapshot is the state machine after the entry with this index and term.
type Snapshot struct {
	Index uint64          `json:"index"`
	Term  uint64          `json:"term"`
	Data  json.RawMessage `json:"data"`
}

type snapshotRequest struct {
	Term     uint64   `json:"term"`
	Snapshot Snapshot `json:"snapshot"`
}

func (n *Node) takeSnapshot() {
	data, err := n.machine.Snapshot()
	if err != nil {
		n.halt(fmt.Errorf("take a snapshot: %w", err))
		return
	}
	n.saveSnapshot(Snapshot{n.commit, n.log.at(n.commit).Term, data})
	// Some entries stay in memory, so that a slightly late follower needs no snapshot.
	n.log.dropThrough(n.commit - n.config.SnapshotEvery/2)
}

// saveSnapshot stores the snapshot and deletes the entries that it covers in one atomic step.
func (n *Node) saveSnapshot(snapshot Snapshot) {
	n.snapshot = snapshot
	if n.err == nil {
		entries := n.log.after(snapshot.Index, len(n.log))
		n.halt(n.disk.replace(State{n.term, n.vote, snapshot, entries}))
	}
	n.trace()
}

func (n *Node) onInstallSnapshot(request snapshotRequest) (appendReply, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if !n.follow(request.Term) {
		return appendReply{Term: n.term}, n.err
	}
	// A late snapshot must not turn the state machine back.
	if snapshot := request.Snapshot; snapshot.Index > n.commit {
		if err := n.machine.Restore(snapshot.Data); err != nil {
			return appendReply{}, fmt.Errorf("restore the snapshot: %w", err)
		}
		if n.log.has(snapshot.Index, snapshot.Term) {
			// The later entries stay, since this server may have acknowledged them.
			n.log.dropThrough(snapshot.Index)
		} else {
			n.log = logOf(State{Snapshot: snapshot})
		}
		n.commit = snapshot.Index
		n.installed++
		n.saveSnapshot(snapshot)
	}
	return appendReply{n.term, true, n.commit}, n.err
}
