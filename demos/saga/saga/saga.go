// Package saga runs a series of steps in other services, and undoes them if one is refused.
//
// An Orchestrator keeps each saga's progress in PostgreSQL, so that any instance can resume it.
// Its calls can come twice or too late, so each participant guards them with a Barrier.
package saga

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
)

// ErrRefused says that a step has had no effect, and never will. A timeout is no refusal.
var ErrRefused = errors.New("refused")

// A Status tells how far a saga is. Completed and RolledBack are final.
type Status string

const (
	Running    Status = "running"
	Undoing    Status = "undoing"
	Completed  Status = "completed"
	RolledBack Status = "rolled back"
)

// Ended reports whether the status is final.
func (s Status) Ended() bool { return s == Completed || s == RolledBack }

// An Action calls a participant. Each error but ErrRefused means that the outcome is unknown.
type Action func(ctx context.Context, id string, input json.RawMessage) error

// A Step is a local transaction of a participant, with its compensation. The first step without
// an Undo is the pivot: once that is done, the saga can only go forward.
type Step struct {
	Name string
	Do   Action
	Undo Action
}

// Config describes one kind of saga.
type Config struct {
	Steps    []Step
	Timeout  time.Duration // for each call of a participant or of the database
	Retry    time.Duration // how long an unfinished saga waits until a worker resumes it
	Patience time.Duration // in a saga of this age, an unknown step is undone and not repeated
}

// An Orchestrator drives sagas. Several may share one table, also if their steps differ.
type Orchestrator struct {
	db     *pgxpool.Pool
	config Config
	names  []string // of the steps; each saga is saved with them
	pivot  int
}

// New checks the configuration.
func New(db *pgxpool.Pool, config Config) (*Orchestrator, error) {
	if config.Timeout <= 0 || config.Retry <= 0 || config.Patience < 0 {
		return nil, errors.New("saga: Timeout and Retry must be positive, Patience at least zero")
	}
	lacksDo := func(step Step) bool { return step.Do == nil }
	if len(config.Steps) == 0 || slices.ContainsFunc(config.Steps, lacksDo) {
		return nil, errors.New("saga: it needs steps, and each step needs a Do")
	}
	var names []string
	for _, step := range config.Steps {
		if step.Name == "" || slices.Contains(names, step.Name) {
			return nil, errors.New("saga: each step needs a name of its own")
		}
		names = append(names, step.Name)
	}
	pivot := slices.IndexFunc(config.Steps, func(step Step) bool { return step.Undo == nil })
	if pivot < 0 {
		pivot = len(config.Steps)
	}
	if slices.ContainsFunc(config.Steps[pivot:], func(step Step) bool { return step.Undo != nil }) {
		return nil, fmt.Errorf("saga: %q has no Undo, so a later Undo would never be called",
			config.Steps[pivot].Name)
	}
	return &Orchestrator{db, config, names, pivot}, nil
}

// A position names the next call of a saga.
type position struct {
	status Status
	step   int
}

// Resume drives a saga on from its saved position. It returns Completed or RolledBack, or else an
// error: then the saga has not failed, but is unfinished, and a worker will resume it.
func (o *Orchestrator) Resume(ctx context.Context, id string) (Status, error) {
	saga, err := o.load(ctx, id)
	if err != nil {
		return "", err
	}
	at := saga.position
	for !at.status.Ended() {
		outcome := o.call(ctx, at, id, saga.input)
		next := o.next(at, outcome, time.Since(saga.started) >= o.config.Patience)
		if next == at {
			name := o.config.Steps[at.step].Name
			return at.status, fmt.Errorf("saga %s is %s %s: %w", id, at.status, name, outcome)
		}
		// A crash before this save repeats the call, which the participant's barrier absorbs.
		if err := o.save(ctx, id, at, next); err != nil {
			return at.status, err
		}
		at = next
	}
	return at.status, nil
}

// next returns the position after a call. If that is the same, the call must be repeated.
func (o *Orchestrator) next(at position, outcome error, giveUp bool) position {
	switch {
	case at.status == Undoing && outcome == nil:
		return undoFrom(at.step - 1)
	case at.status == Undoing:
		return at // A compensation is never skipped.
	case outcome == nil && at.step == len(o.config.Steps)-1:
		return position{Completed, at.step}
	case outcome == nil:
		return position{Running, at.step + 1}
	case errors.Is(outcome, ErrRefused) && at.step <= o.pivot:
		return undoFrom(at.step - 1)
	case giveUp && at.step < o.pivot:
		return undoFrom(at.step) // The step may have happened, so it is undone too.
	default:
		return at
	}
}

func undoFrom(step int) position {
	if step < 0 {
		return position{RolledBack, 0}
	}
	return position{Undoing, step}
}

func (o *Orchestrator) call(ctx context.Context, at position, id string, input []byte) error {
	ctx, cancel := context.WithTimeout(ctx, o.config.Timeout)
	defer cancel()
	if at.status == Undoing {
		return o.config.Steps[at.step].Undo(ctx, id, input)
	}
	return o.config.Steps[at.step].Do(ctx, id, input)
}
