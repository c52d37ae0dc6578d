package main

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"sync"
	"time"

	"demos/kit"
	"demos/timeouts/deadline"
)

// working has the requests that a server is working on, as a page for operators would show them.
type working struct {
	mu       sync.Mutex
	count    int
	requests map[string]bool
}

// routes serves queries under their deadline, and lists those in flight at /working.
func routes(pattern string, limit time.Duration, handler http.Handler) http.Handler {
	work := &working{requests: map[string]bool{}}
	tracked := func(w http.ResponseWriter, r *http.Request) {
		id := work.begin(r.FormValue("q"))
		defer work.end(id)
		handler.ServeHTTP(w, r)
	}
	mux := http.NewServeMux()
	mux.Handle(pattern, deadline.Handler(limit, http.HandlerFunc(tracked)))
	mux.Handle("GET /working", kit.Handler(work.list))
	return mux
}

func (w *working) begin(query string) (id string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.count++
	id = fmt.Sprintf("%s (request %d)", query, w.count)
	w.requests[id] = true
	return id
}

func (w *working) end(id string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.requests, id)
}

func (w *working) list(*http.Request) (any, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Sorted(maps.Keys(w.requests)), nil
}
