package controller

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"
)

// retryPause is the shortest time between two requests that bring nothing new.
const retryPause = 200 * time.Millisecond

// An Object is what an API server stores under a name.
type Object[T any] struct {
	Owner   string `json:"owner,omitempty"`
	Version int64  `json:"version"` // is above 0, changes with each write, and is never reused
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
// calls changed with the name of its owner, or with its own if it has none. If it has
// missed a version, it does so for all objects.
func (c *Cache[T]) Watch(ctx context.Context, changed func(name string)) {
	for ctx.Err() == nil {
		old := c.Snapshot()
		pause := time.After(retryPause)
		next, err := c.Fetch(ctx, old.Version)
		if err == nil && next.Version < old.Version {
			// A server that lags must not take the cache back in time.
			err = fmt.Errorf("the server is at version %d, behind %d", next.Version, old.Version)
		}
		if err != nil && ctx.Err() == nil {
			slog.Warn("the watch will start again", "err", err)
		}
		if err != nil || next.Version == old.Version {
			select {
			case <-ctx.Done():
			case <-pause:
			}
			continue
		}
		c.latest.Store(&next)
		// A member that was created and deleted in between is in neither snapshot, but its owner
		// is waiting for that event.
		hasMissed := next.Version > old.Version+1
		for _, objects := range []map[string]Object[T]{old.Objects, next.Objects} {
			for name, object := range objects {
				if hasMissed || old.Objects[name].Version != next.Objects[name].Version {
					changed(cmp.Or(object.Owner, name))
				}
			}
		}
	}
}
