package controller

import (
	"cmp"
	"context"
	"log/slog"
	"sync/atomic"
	"time"
)

// An Object is what an API server stores under a name.
type Object[T any] struct {
	Owner   string `json:"owner,omitempty"`
	Version int64  `json:"version"` // changes with each write, and is never reused
	Spec    T      `json:"spec"`
}

// A Snapshot has all objects by name, as they were at one version. Nobody may change it.
type Snapshot[T any] struct {
	Version int64                `json:"version"`
	Objects map[string]Object[T] `json:"objects"`
}

// A Cache is a local copy of the objects, which lags behind the API server.
type Cache[T any] struct {
	// Fetch waits a while for a version above `after`, and returns the server's snapshot. It needs
	// a timeout, since a dead connection looks like a time without changes.
	Fetch  func(ctx context.Context, after int64) (Snapshot[T], error)
	latest atomic.Pointer[Snapshot[T]]
}

// Snapshot returns the newest snapshot, which is empty before the first has come.
func (c *Cache[T]) Snapshot() Snapshot[T] {
	return *cmp.Or(c.latest.Load(), &Snapshot[T]{})
}

// Watch keeps the cache current until ctx ends. For each object that is new, changed or gone, it
// calls changed with the name of its owner, or with its own if it has none.
func (c *Cache[T]) Watch(ctx context.Context, changed func(name string)) {
	for ctx.Err() == nil {
		old := c.Snapshot()
		next, err := c.Fetch(ctx, old.Version)
		if err != nil && ctx.Err() == nil {
			slog.Warn("the watch will start again", "err", err)
			select {
			case <-ctx.Done():
			case <-time.After(200 * time.Millisecond):
			}
		}
		// A server that lags must not take the cache back in time.
		if err != nil || next.Version <= old.Version {
			continue
		}
		c.latest.Store(&next)
		for _, objects := range []map[string]Object[T]{old.Objects, next.Objects} {
			for name, object := range objects {
				if old.Objects[name].Version != next.Objects[name].Version {
					changed(cmp.Or(object.Owner, name))
				}
			}
		}
	}
}
