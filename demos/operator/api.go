package main

import (
	"context"
	"maps"
	"net/http"
	"strconv"
	"sync"
	"time"
	"unicode/utf8"

	"demos/kit"
	"demos/operator/controller"
)

// A spec is the desired state of a cluster. That of a member is empty.
type spec struct {
	Size uint8 `json:"size,omitempty"`
}

type (
	object   = controller.Object[spec]
	snapshot = controller.Snapshot[spec]
)

type apiServer struct {
	save    func(snapshot) error
	mu      sync.Mutex
	state   snapshot
	changed chan struct{} // is closed and replaced by each write
}

func runAPI(ctx context.Context) error {
	var state snapshot
	if err := kit.ReadFile(*file, &state); err != nil {
		return err
	}
	save := func(next snapshot) error { return kit.WriteFile(*file, next) }
	return kit.Serve(ctx, *listen, newAPI(state, save))
}

func newAPI(state snapshot, save func(snapshot) error) http.Handler {
	s := &apiServer{save: save, state: state, changed: make(chan struct{})}
	mux := http.NewServeMux()
	mux.Handle("GET /objects", kit.Handler(s.list))
	mux.Handle("PUT /objects/{name}", kit.Handler(s.write))
	mux.Handle("DELETE /objects/{name}", kit.Handler(s.write))
	return mux
}

func (s *apiServer) current() (snapshot, chan struct{}) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.state, s.changed
}

// list waits a moment for a change if the caller has the present version already.
func (s *apiServer) list(r *http.Request) (any, error) {
	state, changed := s.current()
	if r.FormValue("after") == strconv.FormatInt(state.Version, 10) {
		select {
		case <-changed:
		case <-time.After(400 * time.Millisecond):
		}
		state, _ = s.current()
	}
	return state, nil
}

// write needs the version that the caller has read, or 0 for an object that must not exist yet.
func (s *apiServer) write(r *http.Request) (any, error) {
	name := r.PathValue("name")
	if !utf8.ValidString(name) {
		// JSON would list the object under another name, by which nobody could delete it.
		return nil, kit.Status(http.StatusBadRequest, "the name is not UTF-8")
	}
	written, err := kit.Body[object](r)
	if err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if version := s.state.Objects[name].Version; written.Version != version {
		return nil, kit.Status(http.StatusConflict, "%s has the version %d", name, version)
	}
	next := snapshot{Version: s.state.Version + 1, Objects: map[string]object{}}
	maps.Copy(next.Objects, s.state.Objects)
	written.Version = next.Version
	next.Objects[name] = written
	if r.Method == http.MethodDelete {
		delete(next.Objects, name)
	}
	if err := s.save(next); err != nil {
		return nil, err
	}
	s.state = next
	close(s.changed)
	s.changed = make(chan struct{})
	return written, nil
}
