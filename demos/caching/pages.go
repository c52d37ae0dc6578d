package main

import (
	"context"
	"crypto/rand"
	"net/http"
	"net/url"
	"sync"
	"time"

	"demos/caching/cache"
	"demos/kit"
)

const loadTimeout = 200 * time.Millisecond

type pageCache interface {
	Get(ctx context.Context, name string) (page, error)
}

func runPages(ctx context.Context) error {
	pages, err := newCache(cache.Config[string, page]{
		Load:        queryAt(*dbURL),
		LoadTimeout: loadTimeout,
		TTL:         *ttl,
		Stale:       *ttl / 2,
		MaxEntries:  1000,
	})
	if err != nil {
		return err
	}
	mux := http.NewServeMux()
	mux.Handle("GET /pages/{name}", kit.Handler(func(r *http.Request) (any, error) {
		return pages.Get(r.Context(), r.PathValue("name"))
	}))
	return kit.Serve(ctx, *listen, mux)
}

func queryAt(db string) func(context.Context, string) (page, error) {
	process := rand.Text()[:6]
	return func(ctx context.Context, name string) (found page, err error) {
		err = kit.Client{}.Call(ctx, "GET", db+"/rows/"+url.PathEscape(name), nil, &found)
		found.Process = process
		return found, err
	}
}

func newCache(config cache.Config[string, page]) (pageCache, error) {
	if *everyMissLoads {
		return &plainCache{config: config}, nil
	}
	return cache.New(config)
}

// plainCache is the mistake: look, load, store. Nothing records that a load is running, so all
// requests that come before its end send the same query. It also never evicts.
type plainCache struct {
	config cache.Config[string, page]
	pages  sync.Map
}

func (c *plainCache) Get(ctx context.Context, name string) (page, error) {
	type entry struct {
		page
		stored time.Time
	}
	if found, ok := c.pages.Load(name); ok && time.Since(found.(entry).stored) < c.config.TTL {
		return found.(entry).page, nil
	}
	ctx, cancel := context.WithTimeout(ctx, c.config.LoadTimeout)
	defer cancel()
	loaded, err := c.config.Load(ctx, name)
	if err == nil {
		c.pages.Store(name, entry{loaded, time.Now()})
	}
	return loaded, err
}
