package repair

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"
)

// A Runbook repairs each target that fails several checks in a row. Use it from one goroutine.
type Runbook struct {
	Targets []string
	// Check and Repair need timeouts. Repair must not retry, since the guard has allowed one try.
	Check    func(ctx context.Context, target string) error
	Repair   func(ctx context.Context, target string) error
	Failures int           // how many checks in a row must fail
	Cooldown time.Duration // how long a target is left alone after its repair
	Guard    *Guard

	failed   map[string]int
	repaired map[string]time.Time
}

// An Outcome says what became of a repair that the runbook has asked for.
type Outcome struct {
	Target string
	Err    error
}

// Run makes a round after each interval until ctx ends, and logs each outcome.
func (r *Runbook) Run(ctx context.Context, interval time.Duration) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(interval):
		}
		for _, outcome := range r.Round(ctx) {
			if outcome.Err != nil {
				slog.Error("a person must look", "target", outcome.Target, "err", outcome.Err)
			} else {
				slog.Info("repaired", "target", outcome.Target)
			}
		}
	}
}

// Round checks all targets at the same time, and then asks for the repairs that are due.
func (r *Runbook) Round(ctx context.Context) (outcomes []Outcome) {
	if r.failed == nil {
		r.failed = map[string]int{}
		r.repaired = map[string]time.Time{}
	}
	// A target that is listed twice would be repaired twice.
	var targets []string
	for _, target := range r.Targets {
		if !slices.Contains(targets, target) {
			targets = append(targets, target)
		}
	}
	// Targets may change between rounds, so forget what no longer matters.
	maps.DeleteFunc(r.failed, func(target string, _ int) bool {
		return !slices.Contains(targets, target)
	})
	maps.DeleteFunc(r.repaired, func(_ string, at time.Time) bool {
		return time.Since(at) >= r.Cooldown
	})
	symptoms := make([]error, len(targets))
	var checks sync.WaitGroup
	for index, target := range targets {
		if _, isCoolingDown := r.repaired[target]; !isCoolingDown {
			checks.Go(func() { symptoms[index] = r.Check(ctx, target) })
		}
	}
	checks.Wait()
	for index, target := range targets {
		// A check that our own shutdown has cut off says nothing about the target.
		if symptoms[index] == nil || ctx.Err() != nil {
			delete(r.failed, target)
			continue
		}
		if r.failed[target]++; r.failed[target] >= r.Failures {
			outcomes = append(outcomes, Outcome{target, r.repair(ctx, target)})
		}
	}
	return outcomes
}

func (r *Runbook) repair(ctx context.Context, target string) error {
	if r.Guard == nil || r.Repair == nil {
		return errors.New("the runbook needs a Guard and a Repair")
	}
	if err := r.Guard.Allow(target); err != nil {
		return err
	}
	// A repair that times out may have happened, so it counts, and its cooldown begins.
	err := r.Repair(ctx, target)
	delete(r.failed, target)
	r.repaired[target] = time.Now()
	if err != nil {
		return fmt.Errorf("repair %s: %w", target, err)
	}
	return nil
}
