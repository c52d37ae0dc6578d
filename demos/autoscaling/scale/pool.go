package scale

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"time"
)

// Config describes a pool.
type Config struct {
	Scaler      Scaler
	Limit       int           // requests that one instance takes at a time
	MaxInFlight int           // requests that are held or being served; more are refused
	Interval    time.Duration // how often the scaler looks
	// Instance runs one instance until ctx ends or the instance fails. It calls ready once the
	// instance can serve, and must give up a start that takes too long.
	Instance func(ctx context.Context, ready func(address string)) error
	// UnsafeNoDrain stops an instance without waiting for its requests. It shows a mistake.
	UnsafeNoDrain bool
}

// A Pool is a changing set of instances. It serves requests while Run runs.
type Pool struct {
	config Config
	wake   chan struct{} // tells the scaler of a request that has found no instance

	mu        sync.Mutex
	instances []*instance
	inFlight  int
	peak      int           // the most requests in flight since the scaler last looked
	changed   chan struct{} // is closed and replaced when an instance may have room
}

type instance struct {
	address    string // is empty while it starts
	busy       int
	isDraining bool
	isStopped  bool
	cancel     context.CancelFunc
}

// stop needs the pool's lock.
func (in *instance) stop() {
	in.isStopped = true
	in.cancel()
}

// worth says which instances to keep: first the busy, then the idle, then those that start.
func (in *instance) worth() int {
	switch {
	case in.isDraining:
		return 0
	case in.address == "":
		return 1
	default:
		return 2 + in.busy
	}
}

// NewPool returns a pool without instances.
func NewPool(c Config) (*Pool, error) {
	s := c.Scaler
	if s.Target < 1 || c.Limit < s.Target || s.Min < 0 || s.Max < max(s.Min, 1) {
		return nil, errors.New("a pool needs 1 <= Target <= Limit, 0 <= Min <= Max and 1 <= Max")
	}
	if c.MaxInFlight < 1 || c.Interval <= 0 || c.Instance == nil {
		return nil, errors.New("a pool needs MaxInFlight, Interval and Instance")
	}
	return &Pool{config: c, wake: make(chan struct{}, 1), changed: make(chan struct{})}, nil
}

// Size counts the instances, including those that are starting or stopping.
func (p *Pool) Size() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.instances)
}

// Run scales until ctx ends, and then stops all instances. Let the requests finish first.
func (p *Pool) Run(ctx context.Context) {
	var running sync.WaitGroup
	defer running.Wait()
	for ctx.Err() == nil {
		for range p.resize() {
			instanceCtx, cancel := context.WithCancel(ctx)
			in := &instance{cancel: cancel}
			p.change(func() { p.instances = append(p.instances, in) })
			running.Go(func() { p.run(instanceCtx, in) })
		}
		select {
		case <-ctx.Done():
		case <-p.wake:
		case <-time.After(p.config.Interval):
		}
	}
}

// resize stops the instances that are too many, and returns how many are missing.
func (p *Pool) resize() (missing int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	// The peak includes a request that came and went between two looks.
	desired := p.config.Scaler.Desired(time.Now(), p.peak)
	p.peak = p.inFlight
	// Instances that are still starting count, or each look would order them again.
	alive := slices.DeleteFunc(slices.Clone(p.instances), func(in *instance) bool {
		return in.isStopped
	})
	slices.SortStableFunc(alive, func(a, b *instance) int { return b.worth() - a.worth() })
	for index, in := range alive {
		// One that drains gets no new request, and its last one stops it, unless the demand
		// returns before that.
		in.isDraining = index >= desired
		if in.isDraining && (in.busy == 0 || p.config.UnsafeNoDrain) {
			in.stop()
		}
	}
	p.notify()
	// An instance that is stopping still has its connections, so it counts against the maximum.
	return min(desired-len(alive), p.config.Scaler.Max-len(p.instances))
}

func (p *Pool) run(ctx context.Context, in *instance) {
	defer in.cancel()
	err := p.config.Instance(ctx, func(address string) {
		p.change(func() { in.address = address })
	})
	if ctx.Err() == nil {
		slog.Warn("an instance has ended by itself", "err", err)
	}
	p.change(func() {
		p.instances = slices.DeleteFunc(p.instances, func(x *instance) bool { return x == in })
	})
}

// change applies an edit under the lock, and lets the held requests look for room again.
func (p *Pool) change(edit func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	edit()
	p.notify()
}

func (p *Pool) notify() {
	close(p.changed)
	p.changed = make(chan struct{})
}
