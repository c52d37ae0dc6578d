// Package controller runs a level-triggered reconcile loop. A Cache follows the objects of an API
// server, and puts the name of each owner that needs a look into a Queue. The queue's workers
// call your function, which compares the desired state with the actual one.
package controller

import (
	"context"
	"log/slog"
	"sync"
	"time"
)

const (
	firstPause = 20 * time.Millisecond
	maxPause   = time.Second
)

// A Queue holds each name at most once, and never gives it to two workers at the same time.
// Its zero value is ready to use.
type Queue struct {
	mu      sync.Mutex
	added   sync.Cond
	waiting []string
	items   map[string]*item // the names that wait, are being reconciled, or are backing off
}

type item struct {
	isDue     bool // it needs a pass that has not begun yet
	isRunning bool
	pause     time.Duration
	retry     *time.Timer
}

// Add asks for a pass. If one is running, another follows, since it may have read older objects.
func (q *Queue) Add(name string) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.items == nil {
		q.items = map[string]*item{}
	}
	if q.items[name] == nil {
		q.items[name] = &item{}
	}
	it := q.items[name]
	if !it.isDue && !it.isRunning {
		q.waiting = append(q.waiting, name)
		q.added.Signal()
	}
	it.isDue = true
}

// Work calls reconcile for one name after the other, until ctx ends. For more workers, call it in
// several goroutines. Reconcile must be safe to repeat, and must give its requests a timeout.
func (q *Queue) Work(ctx context.Context, reconcile func(context.Context, string) error) {
	stop := context.AfterFunc(ctx, func() {
		q.mu.Lock()
		defer q.mu.Unlock()
		q.added.Broadcast()
	})
	defer stop()
	for name, ok := q.take(ctx); ok; name, ok = q.take(ctx) {
		q.finish(name, reconcile(ctx, name))
	}
}

func (q *Queue) take(ctx context.Context) (name string, ok bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.added.L == nil {
		q.added.L = &q.mu
	}
	for len(q.waiting) == 0 && ctx.Err() == nil {
		q.added.Wait()
	}
	if ctx.Err() != nil {
		return "", false
	}
	name = q.waiting[0]
	q.waiting = q.waiting[1:]
	it := q.items[name]
	if it.retry != nil {
		it.retry.Stop()
	}
	it.isDue = false
	it.isRunning = true
	return name, true
}

func (q *Queue) finish(name string, err error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	it := q.items[name]
	it.isRunning = false
	switch {
	case it.isDue:
		if err != nil {
			slog.Warn("the pass will be repeated at once", "name", name, "err", err)
		}
		q.waiting = append(q.waiting, name)
		q.added.Signal()
	case err != nil:
		// A lost write causes no event, so only this timer brings the name back.
		it.pause = min(max(2*it.pause, firstPause), maxPause)
		it.retry = time.AfterFunc(it.pause, func() { q.Add(name) })
		slog.Warn("the pass will be repeated", "name", name, "in", it.pause, "err", err)
	default:
		delete(q.items, name)
	}
}
