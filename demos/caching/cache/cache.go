// Package cache keeps loaded values in memory for a while. Concurrent misses of a key share one
// load, and a full cache drops the entry that was least recently used.
package cache

import (
	"container/list"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"runtime/debug"
	"sync"
	"time"
)

// Config says where values come from, and how long they are kept. Only Stale may be zero.
type Config[K comparable, V any] struct {
	// Load must end when ctx does. Callers share its value, so they must not change that.
	Load        func(ctx context.Context, key K) (V, error)
	LoadTimeout time.Duration
	TTL         time.Duration // each entry gets up to a tenth less, so they expire apart
	Stale       time.Duration // how long after its TTL a value serves while it is refreshed
	MaxEntries  int
}

// A Cache is safe for concurrent use. No value that it returns was read from the source more
// than LoadTimeout + TTL + Stale before the call.
type Cache[K comparable, V any] struct {
	config Config[K, V]

	mu      sync.Mutex
	entries map[K]*list.Element
	recent  list.List // of entry, with the most recently used in front
	// Loads are kept apart from entries, so that eviction cannot cause a second load of a key.
	flights map[K]*flight[V]
}

type entry[K comparable, V any] struct {
	key     K
	value   V
	expires time.Time
}

// A flight is a load that is running. Its result may be read once done is closed.
type flight[V any] struct {
	done  chan struct{}
	value V
	err   error
}

// New returns an empty cache.
func New[K comparable, V any](config Config[K, V]) (*Cache[K, V], error) {
	switch {
	case config.Load == nil:
		return nil, errors.New("cache: Load is missing")
	case config.LoadTimeout <= 0 || config.TTL <= 0 || config.Stale < 0:
		return nil, errors.New("cache: LoadTimeout and TTL must be above zero, and Stale not below")
	case config.MaxEntries < 1:
		return nil, errors.New("cache: MaxEntries must be at least 1")
	}
	return &Cache[K, V]{
		config:  config,
		entries: map[K]*list.Element{},
		flights: map[K]*flight[V]{},
	}, nil
}

// Get returns the value of the key, and loads it if necessary. If ctx ends, the load goes on.
func (c *Cache[K, V]) Get(ctx context.Context, key K) (V, error) {
	value, load := c.lookUp(ctx, key)
	if load == nil {
		return value, nil
	}
	select {
	case <-load.done:
		return load.value, load.err
	case <-ctx.Done():
		return value, ctx.Err()
	}
}

// lookUp returns a value, or else the load to wait for.
func (c *Cache[K, V]) lookUp(ctx context.Context, key K) (value V, load *flight[V]) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if element := c.entries[key]; element != nil {
		found := element.Value.(entry[K, V])
		if overdue := time.Since(found.expires); overdue < c.config.Stale {
			c.recent.MoveToFront(element)
			if overdue >= 0 {
				c.join(ctx, key) // refreshes it in the background
			}
			return found.value, nil
		}
		c.remove(key)
	}
	return value, c.join(ctx, key)
}

// join returns the key's load, and starts one if none is running. It needs c.mu.
func (c *Cache[K, V]) join(ctx context.Context, key K) *flight[V] {
	load := c.flights[key]
	if load == nil {
		load = &flight[V]{done: make(chan struct{})}
		c.flights[key] = load
		// The load serves all who wait, so it must not end when the first of them leaves.
		go c.run(context.WithoutCancel(ctx), key, load)
	}
	return load
}

func (c *Cache[K, V]) run(ctx context.Context, key K, load *flight[V]) {
	deadline := time.Now().Add(c.config.LoadTimeout)
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	// This error stays unless Load returns, so a panic cannot pass for an empty value.
	load.err = errors.New("cache: the load has panicked")
	defer func() {
		// No HTTP server recovers for this goroutine, so a panic would end the program.
		if cause := recover(); cause != nil {
			slog.Error("a load has panicked", "panic", cause, "stack", string(debug.Stack()))
		}
		c.finish(key, load, deadline)
	}()
	value, err := c.config.Load(ctx, key)
	if err != nil {
		load.err = fmt.Errorf("cache: load: %w", err)
		return
	}
	load.value = value
	load.err = nil
}

// finish stores the value of a load, and wakes those who wait. An error is not stored, and
// leaves a stale entry in place.
func (c *Cache[K, V]) finish(key K, load *flight[V], deadline time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	defer close(load.done)
	now := time.Now()
	if load.err == nil && now.After(deadline) {
		// The process may have been paused after the read, so the value can be of any age.
		load.value = *new(V)
		load.err = fmt.Errorf("cache: load: %w", context.DeadlineExceeded)
	}
	// After Invalidate, the key may belong to a newer load, which this one must leave alone.
	if c.flights[key] != load {
		return
	}
	delete(c.flights, key)
	if load.err != nil {
		return
	}
	c.remove(key)
	ttl := c.config.TTL - rand.N(c.config.TTL/10+1)
	c.entries[key] = c.recent.PushFront(entry[K, V]{key, load.value, now.Add(ttl)})
	if c.recent.Len() > c.config.MaxEntries {
		c.remove(c.recent.Back().Value.(entry[K, V]).key)
	}
}

// Invalidate forgets the key. Call it after a write to the source. A load that is running may
// have read before the write, so it serves only those who wait already, and is not stored.
func (c *Cache[K, V]) Invalidate(key K) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.remove(key)
	delete(c.flights, key)
}

// remove needs c.mu.
func (c *Cache[K, V]) remove(key K) {
	if element := c.entries[key]; element != nil {
		c.recent.Remove(element)
		delete(c.entries, key)
	}
}
