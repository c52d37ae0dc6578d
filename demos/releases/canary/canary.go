// Package canary releases a new version to a growing share of the users, judges it by its
// answers, and then promotes it or rolls it back.
package canary

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"
	"unicode/utf8"
)

// ErrConflict says that another release is running, or has taken the number.
var ErrConflict = errors.New("the release conflicts with another")

// A Policy says how a release proceeds.
type Policy struct {
	Steps        []int   // the candidate's shares in percent, such as 5, 10, 25, 50
	MinRequests  int     // a check waits until the candidate has had so many
	MaxErrorRate float64 // a check fails above this, such as 0.01
	FailedChecks int     // so many failed checks roll the release back
}

func (p Policy) validate() error {
	switch {
	case len(p.Steps) == 0:
		return errors.New("a release needs at least one step")
	case !slices.IsSorted(p.Steps) || p.Steps[0] < 1 || slices.Max(p.Steps) > 100:
		return fmt.Errorf("the steps %v must rise, from at least 1 to at most 100", p.Steps)
	case p.MinRequests < 1 || p.FailedChecks < 1:
		return errors.New("a check needs at least one request, and a rollback one failed check")
	case !(p.MaxErrorRate >= 0 && p.MaxErrorRate < 1):
		return fmt.Errorf("the error rate %v must be at least 0, and below 1", p.MaxErrorRate)
	}
	return nil
}

// A Phase says how far a release is. It is empty before the first one.
type Phase string

const (
	Running    Phase = "running"
	Promoted   Phase = "promoted"
	RolledBack Phase = "rolled back"
)

// A State is all that must survive a restart.
type State struct {
	Stable       string `json:"stable"`  // the version for all who do not get the candidate
	Release      int    `json:"release"` // the number of the latest release
	Candidate    string `json:"candidate"`
	Phase        Phase  `json:"phase"`
	Share        int    `json:"share"` // in percent; 0 unless the release is running
	FailedChecks int    `json:"failed_checks"`
}

// Route returns the user's version. A larger share only adds users, so nobody moves back.
func (s State) Route(user string) string {
	// The release's number is in the hash, so that not always the same users go first.
	hash := sha256.Sum256(fmt.Appendf(nil, "%d/%s", s.Release, user))
	if int(binary.BigEndian.Uint64(hash[:])%100) < s.Share {
		return s.Candidate
	}
	return s.Stable
}

// A Controller carries out one release after the other. Its methods are safe for concurrent use.
type Controller struct {
	policy   Policy
	save     func(State) error
	changing sync.Mutex // is held while a change is saved, which requests must not wait for

	mu       sync.Mutex
	state    State
	requests int // to the candidate, since the last check
	failures int
}

// New continues from the state. It calls save before each change takes effect.
func New(policy Policy, state State, save func(State) error) (*Controller, error) {
	if err := policy.validate(); err != nil {
		return nil, err
	}
	if !isName(state.Stable) || save == nil {
		return nil, errors.New("a controller needs a stable version in UTF-8, and a way to save")
	}
	policy.Steps = slices.Clone(policy.Steps)
	return &Controller{policy: policy, state: state, save: save}, nil
}

// isName refuses what JSON would change, and so make another version after a restart.
func isName(version string) bool {
	return version != "" && utf8.ValidString(version)
}

// State returns the current state, whose Route chooses the version for a request.
func (c *Controller) State() State {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.state
}

// Start begins a release, whose number must be higher than all before. So a request that is
// repeated, or comes late, cannot bring back a version that was rolled back.
func (c *Controller) Start(release int, candidate string) error {
	c.changing.Lock()
	defer c.changing.Unlock()
	state := c.State()
	switch {
	case !isName(candidate):
		return errors.New("a release needs a candidate, named in UTF-8")
	case release == state.Release && candidate == state.Candidate:
		return nil
	case release <= state.Release || state.Phase == Running || candidate == state.Stable:
		return fmt.Errorf("%w: %+v", ErrConflict, state)
	}
	return c.change(State{
		Stable: state.Stable, Release: release, Candidate: candidate,
		Phase: Running, Share: c.policy.Steps[0],
	})
}

// Record notes the result of a request that was routed by this state. A request that got no
// answer has failed. Leave out those that the user has cancelled.
func (c *Controller) Record(routedBy State, version string, failed bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if routedBy.Release != c.state.Release || version != c.state.Candidate {
		return
	}
	c.requests++
	if failed {
		c.failures++
	}
}

// Check judges the candidate by its requests since the last check. With too few it decides
// nothing, so a version without traffic is never promoted.
func (c *Controller) Check() error {
	c.changing.Lock()
	defer c.changing.Unlock()
	c.mu.Lock()
	next := c.state
	requests := c.requests
	failures := c.failures
	c.mu.Unlock()
	if next.Phase != Running || requests < c.policy.MinRequests {
		return nil
	}
	larger := slices.IndexFunc(c.policy.Steps, func(share int) bool { return share > next.Share })
	switch {
	case float64(failures)/float64(requests) > c.policy.MaxErrorRate:
		next.FailedChecks++
		if next.FailedChecks >= c.policy.FailedChecks {
			next.Phase = RolledBack
			next.Share = 0
		}
	case larger >= 0:
		next.Share = c.policy.Steps[larger]
	default:
		next.Phase = Promoted
		next.Stable = next.Candidate
		next.Share = 0
	}
	return c.change(next)
}

// change saves first. In the other order, a crash could undo what users have already seen.
func (c *Controller) change(next State) error {
	if err := c.save(next); err != nil {
		return fmt.Errorf("save release %d: %w", next.Release, err)
	}
	slog.Info("the release changes", "state", next)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.state = next
	c.requests = 0
	c.failures = 0
	return nil
}

// Run checks after each interval, until ctx ends.
func (c *Controller) Run(ctx context.Context, interval time.Duration) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(interval):
		}
		if err := c.Check(); err != nil {
			slog.Error("the release cannot proceed", "err", err)
		}
	}
}
