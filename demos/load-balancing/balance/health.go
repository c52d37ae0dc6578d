package balance

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"
)

type health struct {
	isHealthy bool
	streak    int // results in a row that contradict isHealthy
}

// observe counts the result of a probe, and reports whether the verdict has changed.
func (h *health) observe(passed bool, fall, rise int) bool {
	if passed == h.isHealthy {
		// Without this reset, rare failures would add up until they take the instance out.
		h.streak = 0
		return false
	}
	h.streak++
	needed := rise
	if h.isHealthy {
		needed = fall
	}
	if h.streak < needed {
		return false
	}
	*h = health{isHealthy: passed}
	return true
}

// Run probes the instances after each interval, until ctx ends.
func (b *Balancer) Run(ctx context.Context) {
	ticker := time.NewTicker(b.config.Interval)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
			b.ProbeAll(ctx)
		}
	}
}

// ProbeAll probes each instance once. Call it before the first request.
func (b *Balancer) ProbeAll(ctx context.Context) {
	b.mu.Lock()
	instances := b.instances
	b.mu.Unlock()

	round, cancel := context.WithTimeout(ctx, b.config.Timeout)
	defer cancel()
	// The probes run together, so that an instance that hangs delays no other.
	var probes sync.WaitGroup
	for _, target := range instances {
		probes.Go(func() {
			err := b.config.Probe(round, target.address)
			// Our own shutdown says nothing about the instance.
			if ctx.Err() == nil {
				b.record(target, err)
			}
		})
	}
	probes.Wait()
}

func (b *Balancer) record(target *instance, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if target.observe(err == nil, b.config.Fall, b.config.Rise) {
		slog.Info("health changed", "instance", target.address, "healthy", err == nil, "err", err)
		b.updateCandidates()
	}
}

// updateCandidates needs b.mu.
func (b *Balancer) updateCandidates() {
	healthy := slices.DeleteFunc(slices.Clone(b.instances), func(i *instance) bool {
		return !i.isHealthy
	})
	b.candidates = healthy
	// If most instances fail together, the cause is probably shared, or the probe is wrong.
	if float64(len(healthy)) < b.config.MinHealthy*float64(len(b.instances)) {
		b.candidates = b.instances
	}
}

// Healthy returns the addresses of the instances that count as healthy.
func (b *Balancer) Healthy() []string {
	b.mu.Lock()
	defer b.mu.Unlock()
	var addresses []string
	for _, i := range b.instances {
		if i.isHealthy {
			addresses = append(addresses, i.address)
		}
	}
	return addresses
}
