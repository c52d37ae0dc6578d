// Package balance chooses an instance of a service for each request.
//
// A Balancer probes the instances, and takes the less busy of two that are healthy. It knows no
// protocol: the caller makes the request, and supplies the probe.
package balance

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"sync"
	"time"
)

// ErrNoInstance means that there is no instance to choose from.
var ErrNoInstance = errors.New("no instance is available")

// Config says how a Balancer judges its instances.
type Config struct {
	// Probe returns nil if the instance should get requests. It must end when ctx does.
	Probe    func(ctx context.Context, address string) error
	Interval time.Duration // from the start of one probe to the start of the next
	Timeout  time.Duration // of one probe; at most Interval
	Fall     int           // so many failures in a row take an instance out
	Rise     int           // so many successes in a row bring it back
	// If a smaller share of the instances is healthy, the balancer fails open: it ignores the
	// probes, and uses all. 0.5 is usual, and 0 never fails open.
	MinHealthy float64
}

// A Balancer is safe for concurrent use.
type Balancer struct {
	config Config

	mu         sync.Mutex
	instances  []*instance
	candidates []*instance // those among which Pick chooses
}

type instance struct {
	address string
	open    int // requests that have begun, and not ended
	health
}

// New returns a balancer without instances. Give it some with Set, and start Run.
func New(config Config) (*Balancer, error) {
	switch {
	case config.Probe == nil:
		return nil, errors.New("balance: Probe is missing")
	case config.Timeout <= 0 || config.Timeout > config.Interval:
		return nil, errors.New("balance: Timeout must be above zero, and at most Interval")
	case config.Fall < 1 || config.Rise < 1:
		return nil, errors.New("balance: Fall and Rise must be at least 1")
	case !(config.MinHealthy >= 0 && config.MinHealthy <= 1):
		return nil, errors.New("balance: MinHealthy must be from 0 to 1")
	}
	return &Balancer{config: config}, nil
}

// Set replaces the list of instances. One that stays keeps its health and its open requests.
func (b *Balancer) Set(addresses []string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	known := map[string]*instance{}
	for _, old := range b.instances {
		known[old.address] = old
	}
	b.instances = nil
	for _, address := range slices.Compact(slices.Sorted(slices.Values(addresses))) {
		next := known[address]
		if next == nil {
			// A new instance may be warming up, so it must pass one probe.
			next = &instance{address: address, health: health{streak: b.config.Rise - 1}}
		}
		b.instances = append(b.instances, next)
	}
	b.updateCandidates()
}

// Pick chooses the instance for one request. Call done with defer: it must run however the
// request ends, or the instance looks busy for ever.
func (b *Balancer) Pick() (address string, done func(), err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	count := len(b.candidates)
	if count == 0 {
		return "", nil, ErrNoInstance
	}
	first := rand.IntN(count)
	chosen := b.candidates[first]
	if count > 1 {
		// The second draw differs from the first, so the busiest instance never wins.
		other := b.candidates[(first+1+rand.IntN(count-1))%count]
		if other.open < chosen.open {
			chosen = other
		}
	}
	chosen.open++
	done = sync.OnceFunc(func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		chosen.open--
	})
	return chosen.address, done, nil
}
