package raft

import (
	"context"
	"encoding/json"
	"fmt"
)

// MaxCommand is the most bytes of JSON in a command. A batch that did not fit into a message would
// keep its follower behind.
const MaxCommand = 256 << 10

// Propose appends the command, as JSON, and returns what Apply made of it. After ErrUnknown, or if
// ctx ends, it may still be applied, so repeat it only if the state machine detects duplicates.
// JSON replaces the bytes of a string that are not UTF-8, so put binary data into a []byte.
func (n *Node) Propose(ctx context.Context, command any) (any, error) {
	encoded, err := json.Marshal(command)
	if err != nil {
		return nil, fmt.Errorf("encode the command: %w", err)
	}
	if len(encoded) > MaxCommand {
		return nil, ErrTooLarge
	}
	applied, err := n.submit(encoded)
	if err != nil {
		return nil, err
	}
	select {
	case <-ctx.Done():
		return nil, ctx.Err()
	case result, ok := <-applied:
		if !ok {
			return nil, ErrUnknown
		}
		return result, nil
	}
}

func (n *Node) submit(command json.RawMessage) (<-chan any, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.role != Leader {
		return nil, ErrNotLeader
	}
	// The index is enough to match the result: no other entry can take it while this server
	// leads, and become ends all proposals when it stops leading.
	applied := make(chan any, 1)
	n.proposals[n.log.last().Index+1] = applied
	n.appendEntry(command)
	return applied, nil
}

func (n *Node) appendEntry(command json.RawMessage) {
	n.save(Entry{Index: n.log.last().Index + 1, Term: n.term, Command: command})
	if n.err == nil {
		n.wakeFollowers()
		n.advanceCommit() // A group of one has its majority already.
	}
}

// advanceCommit counts copies only for an entry of the leader's own term. An older entry can be
// on a majority and still be overwritten, as in Figure 8 of the Raft paper.
func (n *Node) advanceCommit() {
	stored := n.agreed(n.log.last().Index, func(f *follower) uint64 { return f.match })
	if n.log.has(stored, n.term) {
		n.commitThrough(stored)
	}
}

// commitThrough applies the entries up to the index, and answers those who proposed them.
func (n *Node) commitThrough(index uint64) {
	for n.commit < index {
		n.commit++
		var result any
		if command := n.log.at(n.commit).Command; command != nil {
			result = n.machine.Apply(n.commit, command)
		}
		if proposal, ok := n.proposals[n.commit]; ok {
			proposal <- result
			delete(n.proposals, n.commit)
		}
	}
	n.trace()
	if n.commit-n.snapshot.Index >= n.config.SnapshotEvery {
		n.takeSnapshot()
	}
}
