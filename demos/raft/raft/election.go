package raft

import (
	"context"
	"math/rand/v2"
	"time"
)

type voteRequest struct {
	Term      uint64 `json:"term"`
	Candidate string `json:"candidate"`
	LastIndex uint64 `json:"lastIndex"`
	LastTerm  uint64 `json:"lastTerm"`
	IsPreVote bool   `json:"preVote,omitempty"` // only asks "would you?", and changes nothing
}

type voteReply struct {
	Term    uint64 `json:"term"`
	Granted bool   `json:"granted"`
}

// resetTimeout draws each wait anew, so that two servers seldom become candidates together.
func (n *Node) resetTimeout() {
	n.deadline = time.Now().Add(n.config.ElectionTimeout + rand.N(n.config.ElectionTimeout))
}

// watchTimeout starts an election whenever the election timeout ends.
func (n *Node) watchTimeout(ctx context.Context) {
	for {
		wait, request := n.checkTimeout()
		if request != nil {
			n.campaign(ctx, *request)
			continue
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(wait):
		}
	}
}

// checkTimeout returns how long to wait, or else the request with which to begin an election.
func (n *Node) checkTimeout() (time.Duration, *voteRequest) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if wait := time.Until(n.deadline); wait > 0 {
		return wait, nil
	}
	n.resetTimeout()
	if n.role == Leader {
		n.checkQuorum()
		return 0, nil
	}
	n.become(PreCandidate, n.term)
	last := n.log.last()
	return 0, &voteRequest{n.term + 1, n.config.Self, last.Index, last.Term, true}
}

// checkQuorum ends the reign of a leader that no majority answers. Otherwise its heartbeats could
// keep the only server that can win an election from trying.
func (n *Node) checkQuorum() {
	answering := 1
	for _, f := range n.followers {
		if time.Since(f.heard) < n.config.ElectionTimeout {
			answering++
		}
	}
	if answering < n.majority() {
		n.become(Follower, n.term)
	}
}

// campaign raises the term only if a majority would vote (PreVote), so a server that was cut off
// does not depose a healthy leader when it returns.
func (n *Node) campaign(ctx context.Context, request voteRequest) {
	if !n.poll(ctx, request) || !n.becomeCandidate(request.Term) {
		return
	}
	request.IsPreVote = false
	if n.poll(ctx, request) {
		n.becomeLeader(ctx, request.Term)
	}
}

func (n *Node) becomeCandidate(term uint64) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	// The mutex was free during the poll, so a leader or a higher term may have appeared.
	if n.role != PreCandidate || n.term+1 != term {
		return false
	}
	n.become(Candidate, term)
	n.vote = n.config.Self
	n.save()
	n.resetTimeout()
	return n.err == nil
}

// poll asks all peers at once, and reports whether a majority, counting this server, says yes.
func (n *Node) poll(ctx context.Context, request voteRequest) bool {
	answers := make(chan bool, len(n.peers))
	for _, peer := range n.peers {
		n.tasks.Go(func() {
			var reply voteReply
			err := n.call(ctx, peer+votePath, request, &reply)
			if err == nil && !reply.Granted {
				n.mu.Lock()
				defer n.mu.Unlock()
				n.observeTerm(reply.Term)
			}
			answers <- err == nil && reply.Granted
		})
	}
	votes := 1
	for open := len(n.peers); open > 0 && votes < n.majority(); open-- {
		if <-answers {
			votes++
		}
	}
	return votes >= n.majority()
}

// observeTerm lets the higher term win.
func (n *Node) observeTerm(term uint64) {
	if term > n.term {
		n.become(Follower, term)
		n.save()
	}
}

func (n *Node) onRequestVote(request voteRequest) (voteReply, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	// A server that hears its leader helps nobody to replace it.
	if n.role == Leader || time.Since(n.heardLeader) < n.config.ElectionTimeout {
		return voteReply{Term: n.term}, n.err
	}
	if !request.IsPreVote {
		n.observeTerm(request.Term)
	}
	isFree := request.Term > n.term || n.vote == "" || n.vote == request.Candidate
	last := n.log.last()
	isUpToDate := request.LastTerm > last.Term ||
		request.LastTerm == last.Term && request.LastIndex >= last.Index
	granted := request.Term >= n.term && isFree && isUpToDate
	if granted && !request.IsPreVote {
		// A server that forgot this vote in a restart could elect a second leader in the term.
		n.vote = request.Candidate
		n.save()
		n.resetTimeout()
	}
	return voteReply{Term: n.term, Granted: granted}, n.err
}

func (n *Node) becomeLeader(ctx context.Context, term uint64) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.role != Candidate || n.term != term {
		return
	}
	n.become(Leader, term)
	n.resetTimeout()
	n.opening = n.log.last().Index + 1
	for _, peer := range n.peers {
		f := &follower{url: peer, term: term, next: n.opening, heard: time.Now()}
		f.wake = make(chan struct{}, 1)
		n.followers = append(n.followers, f)
		n.tasks.Go(func() { n.replicate(ctx, f) })
	}
	// The no-op: older entries are committed only together with one of this term.
	n.appendEntry(nil)
}
