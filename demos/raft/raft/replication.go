package raft

import (
	"context"
	"errors"
	"time"
)

const maxBatch = 64

// An appendRequest without entries is a heartbeat.
type appendRequest struct {
	Term      uint64  `json:"term"`
	PrevIndex uint64  `json:"prevIndex"`
	PrevTerm  uint64  `json:"prevTerm"`
	Commit    uint64  `json:"commit"`
	Entries   []Entry `json:"entries,omitempty"`
}

type appendReply struct {
	Term    uint64 `json:"term"`
	Success bool   `json:"success"`
	// After a success the logs match up to here. After a refusal the leader tries from here.
	Index uint64 `json:"index"`
}

// A follower is what the leader of one term knows of a peer.
type follower struct {
	url   string
	term  uint64
	wake  chan struct{}
	next  uint64 // the next entry to send: a guess
	match uint64 // the last entry that it has acknowledged: a fact
	round uint64 // the latest round of reads in which it has confirmed the leader
	heard time.Time
}

func (n *Node) leads(term uint64) bool { return n.role == Leader && n.term == term }

func (f *follower) wakeUp() {
	select {
	case f.wake <- struct{}{}:
	default:
	}
}

func (n *Node) wakeFollowers() {
	for _, f := range n.followers {
		f.wakeUp()
	}
}

// replicate serves one follower for as long as this server leads the term. It has one request in
// flight, and whatever piles up meanwhile goes out as one batch.
func (n *Node) replicate(ctx context.Context, f *follower) {
	for {
		path, request, round := n.nextRequest(f)
		if request == nil {
			return
		}
		heartbeat := time.After(n.config.Heartbeat)
		wake := f.wake
		var reply appendReply
		if err := n.call(ctx, f.url+path, request, &reply); err == nil {
			n.onReply(f, reply, round)
		} else {
			wake = nil // A server that is down gets one attempt for each heartbeat.
		}
		select {
		case <-ctx.Done():
			return
		case <-wake:
		case <-heartbeat:
		}
	}
}

// nextRequest returns no request if the leader has stepped down.
func (n *Node) nextRequest(f *follower) (path string, request any, round uint64) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if !n.leads(f.term) {
		return "", nil, 0
	}
	// This request carries all that earlier wake-ups were about.
	select {
	case <-f.wake:
	default:
	}
	if f.next <= n.log.base() {
		return snapshotPath, snapshotRequest{n.term, n.snapshot}, n.round
	}
	prev := n.log.at(f.next - 1)
	entries := n.log.after(prev.Index, maxBatch)
	return appendPath, appendRequest{n.term, prev.Index, prev.Term, n.commit, entries}, n.round
}

func (n *Node) onReply(f *follower, reply appendReply, round uint64) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.observeTerm(reply.Term)
	if !n.leads(f.term) {
		return
	}
	// A refusal of the entries also confirms that the follower accepts this leader.
	f.heard = time.Now()
	f.round = round
	f.next = min(reply.Index, n.log.last().Index) + 1
	if reply.Success {
		f.match = f.next - 1
		n.advanceCommit()
	}
	if !reply.Success || f.next <= n.log.last().Index {
		f.wakeUp()
	}
	n.notify()
}

// follow accepts the sender as the leader, unless its term is over.
func (n *Node) follow(term uint64) bool {
	if term < n.term {
		return false
	}
	n.observeTerm(term)
	n.become(Follower, term)
	n.heardLeader = time.Now()
	n.resetTimeout()
	return true
}

func (n *Node) onAppendEntries(request appendRequest) (appendReply, error) {
	for i, entry := range request.Entries {
		if entry.Index != request.PrevIndex+1+uint64(i) {
			return appendReply{}, errors.New("the entries do not follow each other")
		}
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	switch {
	case !n.follow(request.Term):
		return appendReply{Term: n.term}, n.err
	case request.PrevIndex < n.commit:
		// Every leader has the committed entries, so the logs match at least that far.
		return appendReply{n.term, true, n.commit}, n.err
	case !n.log.has(request.PrevIndex, request.PrevTerm):
		return appendReply{n.term, false, n.stepBack(request.PrevIndex)}, n.err
	}
	// Delete only from a conflict on. A late copy of an old request must not cut off entries that
	// this server has acknowledged since.
	for i, entry := range request.Entries {
		if !n.log.has(entry.Index, entry.Term) {
			n.save(request.Entries[i:]...)
			break
		}
	}
	// What lies beyond this request may be left over from another leader.
	match := request.PrevIndex + uint64(len(request.Entries))
	n.commitThrough(min(request.Commit, match))
	return appendReply{n.term, true, match}, n.err
}

// stepBack says where the leader should try next. It skips the whole conflicting term, which
// saves a round trip for each of its entries.
func (n *Node) stepBack(index uint64) uint64 {
	if index > n.log.last().Index {
		return n.log.last().Index
	}
	conflict := n.log.at(index).Term
	for index > n.commit && n.log.at(index).Term == conflict {
		index--
	}
	return index
}
