package fedavg

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math"
	"slices"
	"sync"
	"time"
)

var (
	// ErrStale means that the update is for another round. Fetch the model, and train again.
	ErrStale = errors.New("the update is not for the present round")
	// ErrTooFew means that the round goes on, since it has no quorum yet.
	ErrTooFew = errors.New("too few clients have answered")
)

// A Server collects the updates of one round after the other.
type Server struct {
	clients []string
	quorum  int
	save    func(Model) error
	full    chan struct{} // has a value when all clients have answered

	mu      sync.Mutex
	model   Model
	updates map[string]Update
}

// NewServer continues from a model. A round needs updates from a quorum of the clients. Save must
// store a model durably, so that a round's number never stands for two different models.
func NewServer(model Model, clients []string, quorum int, save func(Model) error) (*Server, error) {
	clients = slices.Compact(slices.Sorted(slices.Values(clients)))
	if quorum < 1 || quorum > len(clients) {
		return nil, fmt.Errorf("%d clients cannot have a quorum of %d", len(clients), quorum)
	}
	if len(model.Weights) == 0 || !finite(model.Weights) || save == nil {
		return nil, errors.New("a server needs a model with finite weights, and a way to save it")
	}
	model.Weights = slices.Clone(model.Weights)
	return &Server{
		clients: clients, quorum: quorum, save: save, full: make(chan struct{}, 1),
		model: model, updates: map[string]Update{},
	}, nil
}

// Model returns the latest model. Do not change its slices.
func (s *Server) Model() Model {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.model
}

// Submit takes an update. A restart forgets it, so a client repeats it until the round ends.
func (s *Server) Submit(update Update) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case !slices.Contains(s.clients, update.Client):
		return fmt.Errorf("%q is not a client", update.Client)
	case update.Round != s.model.Round:
		return ErrStale
	case update.Rows < 1 || len(update.Delta) != len(s.model.Weights) || !finite(update.Delta):
		return errors.New("an update needs rows, and one finite number for each weight")
	}
	// The caller may reuse its slice.
	update.Delta = slices.Clone(update.Delta)
	// A repeated update replaces the first, so each client counts once.
	s.updates[update.Client] = update
	if len(s.updates) == len(s.clients) && len(s.full) == 0 {
		s.full <- struct{}{}
	}
	return nil
}

// EndRound adds the mean of the updates to the model. Each counts in proportion to its rows.
func (s *Server) EndRound() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.updates) < s.quorum {
		return ErrTooFew
	}
	next := Model{Round: s.model.Round + 1, Weights: slices.Clone(s.model.Weights)}
	// A fixed order makes the sums repeatable.
	next.Clients = slices.Sorted(maps.Keys(s.updates))
	rows := 0.0
	for _, client := range next.Clients {
		rows += float64(s.updates[client].Rows)
	}
	for _, client := range next.Clients {
		update := s.updates[client]
		for i, delta := range update.Delta {
			next.Weights[i] += delta * (float64(update.Rows) / rows)
		}
	}
	if !finite(next.Weights) {
		return errors.New("the training has diverged")
	}
	if err := s.save(next); err != nil {
		return fmt.Errorf("save the model: %w", err)
	}
	s.model = next
	clear(s.updates)
	select {
	case <-s.full:
	default:
	}
	return nil
}

// Run ends each round when all clients have answered, or at its deadline. The deadline has a
// timer of its own, since the next update may never come.
func (s *Server) Run(ctx context.Context, deadline time.Duration) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-s.full:
		case <-time.After(deadline):
		}
		if err := s.EndRound(); err != nil {
			slog.Warn("the round goes on", "err", err)
		}
	}
}

func finite(numbers []float64) bool {
	return !slices.ContainsFunc(numbers, func(x float64) bool {
		return math.IsNaN(x) || math.IsInf(x, 0)
	})
}
