package paxos

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"
	"unicode/utf8"
)

// maxSize keeps each request small enough for a Peer to carry.
const maxSize = 64 << 10

// ErrInvalid means that nothing was proposed, and that a retry cannot help.
var ErrInvalid = errors.New("the name and the value must be UTF-8, and at most 64 KiB together")

// A Peer delivers a request to the Handle of another server's Acceptor. It must obey ctx.
type Peer func(ctx context.Context, request Request) (State, error)

// A Proposer gets values chosen. Many goroutines may use it at once.
type Proposer struct {
	id        string
	local     *Acceptor
	acceptors []Peer
	timeout   time.Duration
}

// NewProposer needs an ID that no other server has, this server's Acceptor, and each other one
// exactly once. The timeout limits each phase, and also the random wait between two ballots.
func NewProposer(
	id string, local *Acceptor, others []Peer, timeout time.Duration,
) (*Proposer, error) {
	if id == "" || !utf8.ValidString(id) || local == nil || timeout <= 0 {
		return nil, errors.New("a proposer needs an ID in UTF-8, an acceptor and a timeout")
	}
	return &Proposer{id, local, append([]Peer{local.Handle}, others...), timeout}, nil
}

// Propose returns the value that is chosen for the name, which may be another proposer's. It tries
// until ctx ends. After an error the value may still be chosen: propose again to find out.
func (p *Proposer) Propose(ctx context.Context, name, value string) (string, error) {
	// JSON would change such bytes, so this server would report another value than the rest.
	if !utf8.ValidString(name) || !utf8.ValidString(value) || len(name)+len(value) > maxSize {
		return "", ErrInvalid
	}
	var highest uint64
	for {
		ballot, err := p.local.nextBallot(name, p.id, highest)
		if err != nil {
			return "", fmt.Errorf("begin a ballot on %q: %w", name, err)
		}
		if chosen, ok := p.try(ctx, Request{Name: name, Ballot: ballot}, value, &highest); ok {
			return chosen, nil
		}
		// Without a random wait, two proposers could spoil each other's ballots for ever.
		select {
		case <-ctx.Done():
			return "", fmt.Errorf("no majority has agreed on %q: %w", name, ctx.Err())
		case <-time.After(rand.N(p.timeout)):
		}
	}
}

// try runs both phases of one ballot.
func (p *Proposer) try(
	ctx context.Context, request Request, value string, highest *uint64,
) (chosen string, ok bool) {
	promises := p.ask(ctx, request, highest)
	if promises == nil {
		return "", false
	}
	// The vote with the highest ballot may have been chosen, so it takes the place of our value.
	latest := slices.MaxFunc(promises, func(a, b State) int {
		return a.Accepted.Compare(b.Accepted)
	})
	if latest.Accepted != (Ballot{}) {
		value = latest.Value
	}
	request.IsAccept = true
	request.Value = value
	return value, p.ask(ctx, request, highest) != nil
}

// ask returns the answers of a majority that has granted the request, or nil. It notes the highest
// round that it hears of, so that the next ballot can be above it.
func (p *Proposer) ask(ctx context.Context, request Request, highest *uint64) []State {
	answers := make(chan State, len(p.acceptors))
	for _, acceptor := range p.acceptors {
		// The slowest acceptors are not waited for. Their calls end with the timeout at the latest,
		// and not with ctx, because cancelling an HTTP request closes its connection.
		go func() {
			call, cancel := context.WithTimeout(context.WithoutCancel(ctx), p.timeout)
			defer cancel()
			state, err := acceptor(call, request)
			if err != nil {
				state = State{}
			}
			answers <- state
		}()
	}
	var granted []State
	for range p.acceptors {
		select {
		case <-ctx.Done():
			return nil
		case state := <-answers:
			*highest = max(*highest, state.Promised.Round)
			if state.Promised == request.Ballot {
				granted = append(granted, state)
			}
		}
		if len(granted) > len(p.acceptors)/2 {
			return granted
		}
	}
	return nil
}
