// Package repair acts on a symptom without waiting for a person. A Runbook asks for repairs, and
// one Guard for the whole service limits them, so that a wrong diagnosis does little harm.
package repair

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"
)

// ErrLimit means that the fault is larger than the runbook was written for. Alert a person.
var ErrLimit = errors.New("the limit on repairs is reached")

// An Action is a repair that the guard has allowed.
type Action struct {
	Target string    `json:"target"`
	At     time.Time `json:"at"`
}

// A Guard allows at most Limit actions in any Window. Its zero value allows none.
type Guard struct {
	Limit  int
	Window time.Duration
	// Save stores the record durably. Give what it stored last to the next guard as Record.
	Save   func(record []Action) error
	Record []Action

	mu sync.Mutex
}

// Allow returns nil if the caller may repair the target once. It never asks whether the
// diagnosis is right, which is why it holds when the diagnosis is wrong.
func (g *Guard) Allow(target string) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	recent := slices.DeleteFunc(slices.Clone(g.Record), func(action Action) bool {
		return time.Since(action.At) >= g.Window
	})
	if len(recent) >= g.Limit {
		return ErrLimit
	}
	if g.Window <= 0 || g.Save == nil {
		return errors.New("the guard needs a Window and a Save")
	}
	// The record comes before the action. A crash between the two wastes one repair, whereas in
	// the other order a program that keeps crashing would have no limit.
	recent = append(recent, Action{target, time.Now()})
	if err := g.Save(recent); err != nil {
		return fmt.Errorf("record the repair of %s: %w", target, err)
	}
	g.Record = recent
	return nil
}
