package registry

import (
	"context"
	"log/slog"
	"slices"
	"sync"
)

// A Watcher is a caller's copy of the list of one service.
type Watcher struct {
	client  Client
	service string
	ready   chan struct{}

	mu        sync.Mutex
	revision  string
	instances []Instance
}

// NewWatcher returns an empty copy, which Run keeps current.
func NewWatcher(client Client, service string) *Watcher {
	return &Watcher{client: client, service: service, ready: make(chan struct{})}
}

// Ready is closed when the copy has its first instance. From then on it is never empty.
func (w *Watcher) Ready() <-chan struct{} { return w.ready }

// Instances returns the copy, without asking the registry. Some of them may be dead.
func (w *Watcher) Instances() []Instance {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.instances)
}

// Run follows the registry until ctx ends. While that is down, the copy stays as it is.
func (w *Watcher) Run(ctx context.Context) {
	for ctx.Err() == nil {
		if err := w.Next(ctx); err != nil && ctx.Err() == nil {
			slog.Warn("keeping the last list", "service", w.service, "err", err)
			sleep(ctx, w.client.timeout())
		}
	}
}

// Next is one step of Run: it waits a while for a change, and updates the copy.
func (w *Watcher) Next(ctx context.Context) error {
	w.mu.Lock()
	revision := w.revision
	w.mu.Unlock()
	list, err := w.client.List(ctx, w.service, revision)
	if err == nil {
		w.update(list)
	}
	return err
}

func (w *Watcher) update(list List) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.revision = list.Revision
	if len(list.Instances) == 0 {
		return // an old address may still work, and no address never does
	}
	if len(w.instances) == 0 {
		close(w.ready)
	}
	if list.Partial {
		// Otherwise the first instance to register again would get all the traffic.
		for _, old := range w.instances {
			if at, isListed := slices.BinarySearchFunc(list.Instances, old, byID); !isListed {
				list.Instances = slices.Insert(list.Instances, at, old)
			}
		}
	}
	w.instances = list.Instances
}
