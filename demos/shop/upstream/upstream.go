// Package upstream calls a service whose instances come and go. It takes them from a copy of the
// registry's list, has a circuit breaker for each, and tries another one if a call fails.
package upstream

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"demos/circuit-breaker/breaker"
	"demos/service-registry/registry"
)

// maxAttempts keeps retries from more than doubling the load on a service that is unwell.
const maxAttempts = 2

// ErrNoInstance says that the list has no instance of the wanted version.
var ErrNoInstance = errors.New("no instance is known")

// A Config says how to call one service. All fields are required.
type Config struct {
	Instances func() []registry.Instance // such as the method of a registry.Watcher
	Timeout   time.Duration              // for one attempt
	Cooldown  time.Duration              // how long an instance that keeps failing is left alone
	// IsFailure returns false for an error that is the service's answer, such as "not found".
	IsFailure func(error) bool
}

// A Pool is the instances of one service. It is safe for concurrent use.
type Pool struct {
	config Config

	mu       sync.Mutex
	breakers map[string]*breaker.Breaker // by ID, so a restarted instance gets a new one
}

// New returns a pool.
func New(config Config) (*Pool, error) {
	if config.Instances == nil || config.IsFailure == nil {
		return nil, errors.New("a pool needs Instances and IsFailure")
	}
	if config.Timeout <= 0 || config.Cooldown <= 0 {
		return nil, errors.New("a pool needs a Timeout and a Cooldown above zero")
	}
	return &Pool{config: config, breakers: map[string]*breaker.Breaker{}}, nil
}

// Do calls a random instance of the version, or of any version if that is empty. If the call
// fails, Do tries another instance, so the call must be safe to repeat.
func (p *Pool) Do(
	ctx context.Context, version string, call func(ctx context.Context, address string) error,
) error {
	err := fmt.Errorf("version %q: %w", version, ErrNoInstance)
	attempts := 0
	for _, target := range p.targets(version) {
		isCalled := false
		result := target.breaker.Do(ctx, func(ctx context.Context) error {
			isCalled = true
			ctx, cancel := context.WithTimeout(ctx, p.config.Timeout)
			defer cancel()
			return call(ctx, target.address)
		})
		// ErrOpen says that nothing was sent, so it must not hide an earlier attempt's error.
		if isCalled || attempts == 0 {
			err = result
		}
		if !isCalled {
			continue
		}
		attempts++
		if err == nil || !p.config.IsFailure(err) || attempts == maxAttempts {
			break
		}
	}
	return err
}

type target struct {
	address string
	breaker *breaker.Breaker
}

// targets returns the version's instances in a random order, and forgets those that have left.
func (p *Pool) targets(version string) []target {
	p.mu.Lock()
	defer p.mu.Unlock()
	instances := p.config.Instances()
	maps.DeleteFunc(p.breakers, func(id string, _ *breaker.Breaker) bool {
		return !slices.ContainsFunc(instances, func(i registry.Instance) bool { return i.ID == id })
	})
	var targets []target
	for _, index := range rand.Perm(len(instances)) {
		instance := instances[index]
		if version != "" && instance.Version != version {
			continue
		}
		if p.breakers[instance.ID] == nil {
			p.breakers[instance.ID] = &breaker.Breaker{
				Window:    6, // so three failures open it
				SlowCall:  p.config.Timeout,
				Cooldown:  p.config.Cooldown,
				IsFailure: p.config.IsFailure,
			}
		}
		targets = append(targets, target{instance.Address, p.breakers[instance.ID]})
	}
	return targets
}
