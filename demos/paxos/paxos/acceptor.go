// Package paxos lets servers choose one value for each name, so that the choice never changes.
// Each name is a single-decree Paxos of its own. Each server has an Acceptor and a Proposer.
package paxos

import (
	"cmp"
	"context"
	"os"
	"sync"
)

// A Ballot numbers an attempt. The proposer's ID breaks ties, so no two proposers share a ballot.
type Ballot struct {
	Round    uint64 `json:"round"`
	Proposer string `json:"proposer"`
}

// Compare orders ballots. The zero Ballot is lower than any that a proposer uses.
func (b Ballot) Compare(other Ballot) int {
	return cmp.Or(cmp.Compare(b.Round, other.Round), cmp.Compare(b.Proposer, other.Proposer))
}

// A Request is a prepare, or with IsAccept an accept.
type Request struct {
	Name     string `json:"name"`
	Ballot   Ballot `json:"ballot"`
	IsAccept bool   `json:"accept,omitempty"`
	Value    string `json:"value,omitempty"`
}

// State is what an acceptor has stored for one name. It is also the answer to each Request, which
// was granted if Promised is the request's ballot.
type State struct {
	Promised Ballot `json:"promised"`
	Accepted Ballot `json:"accepted,omitzero"`
	Value    string `json:"value,omitempty"`
}

// An Acceptor votes, and keeps its promises and votes in a folder.
type Acceptor struct {
	mu     sync.Mutex
	folder *os.File // holds the lock, and is nil after Close
}

// Handle grants the request unless the acceptor has promised a higher ballot.
func (a *Acceptor) Handle(_ context.Context, request Request) (State, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	state, err := a.load(request.Name)
	if err != nil || request.Ballot.Compare(state.Promised) < 0 {
		return state, err
	}
	// An accept raises the promise too, since this acceptor may have missed the prepare.
	state.Promised = request.Ballot
	if request.IsAccept {
		state.Accepted = request.Ballot
		state.Value = request.Value
	}
	// The answer is a promise, so it must be on disk first.
	return state, a.save(request.Name, state)
}

// nextBallot gives this server's proposer a ballot, and promises it at once. The stored promise
// keeps the proposer from using a ballot twice, in two goroutines or after a restart.
func (a *Acceptor) nextBallot(name, proposer string, above uint64) (Ballot, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	state, err := a.load(name)
	if err != nil {
		return Ballot{}, err
	}
	state.Promised = Ballot{max(state.Promised.Round, above) + 1, proposer}
	return state.Promised, a.save(name, state)
}
