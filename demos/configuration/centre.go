package main

import (
	"context"
	"net/http"
	"path/filepath"
	"strconv"
	"sync"
	"time"

	"demos/configuration/settings"
	"demos/kit"
)

// A centre stores any JSON. Only the instances know which values are valid.
type centre struct {
	file    string
	mu      sync.Mutex
	latest  settings.Document
	changed chan struct{} // is closed and replaced by each revision
}

func runCentre(ctx context.Context) error {
	routes, err := newCentre(*folder)
	if err != nil {
		return err
	}
	return kit.Serve(ctx, *listen, routes)
}

func newCentre(folder string) (http.Handler, error) {
	c := &centre{file: filepath.Join(folder, "centre.json"), changed: make(chan struct{})}
	mux := http.NewServeMux()
	mux.Handle("GET /settings", kit.Handler(c.watch))
	mux.Handle("PUT /settings", kit.Handler(c.publish))
	return mux, kit.ReadFile(c.file, &c.latest)
}

func (c *centre) current() (settings.Document, chan struct{}) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.latest, c.changed
}

// watch is a long poll: it holds the request for a while if it has nothing newer.
func (c *centre) watch(r *http.Request) (any, error) {
	latest, changed := c.current()
	after, err := strconv.ParseInt(r.FormValue("after"), 10, 64)
	if err == nil && after >= latest.Number {
		select {
		case <-changed:
		case <-time.After(500 * time.Millisecond):
		}
		latest, _ = c.current()
	}
	return latest, nil
}

// publish accepts only the next number, so that two engineers cannot overwrite each other.
func (c *centre) publish(r *http.Request) (any, error) {
	next, err := kit.Body[settings.Document](r)
	if err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if next.Number != c.latest.Number+1 {
		return nil, kit.Status(http.StatusConflict, "the next revision is %d", c.latest.Number+1)
	}
	// If instances saw a revision that a crash then loses, they would ignore its successor.
	if err := kit.WriteFile(c.file, next); err != nil {
		return nil, err
	}
	c.latest = next
	close(c.changed)
	c.changed = make(chan struct{})
	return "published", nil
}
