// Package registry keeps the list of each service's running instances.
//
// A Server holds the entries in memory, each under a lease. An instance stays listed with
// Client.Keep, and a caller keeps a copy of the list with a Watcher.
package registry

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"sync"
	"time"
)

const (
	// SweepsPerLease is how many sweeps an entry survives without a renewal.
	SweepsPerLease = 6

	maxWait = time.Minute
	maxBody = 4 << 10
)

// An Instance is one running process of a service.
type Instance struct {
	Service string `json:"service"`
	ID      string `json:"id"`      // no two running instances of a service may share it
	Address string `json:"address"` // host:port
	Version string `json:"version,omitempty"`
}

// A List is what the registry knows of one service.
type List struct {
	Instances []Instance `json:"instances"` // in the order of their IDs
	// Revision is a hash of the instances. A counter would begin again when the registry restarts,
	// so two different lists could have the same number.
	Revision string `json:"revision"`
	// Partial says that the registry has just started, so some instances may still be missing.
	Partial bool `json:"partial"`
}

type key struct {
	service, id string
}

type entry struct {
	Instance
	age int // sweeps since its last renewal
}

// A Server is the registry, and an http.Handler. It needs Run to expire entries.
type Server struct {
	lease time.Duration
	mux   *http.ServeMux

	mu      sync.Mutex
	entries map[key]*entry
	sweeps  int           // since the start
	silence int           // sweeps since any instance was heard
	changed chan struct{} // is closed and replaced at each change
}

// NewServer returns an empty registry that grants leases of this length.
func NewServer(lease time.Duration) (*Server, error) {
	if lease < time.Millisecond {
		return nil, fmt.Errorf("a lease of %v is too short", lease)
	}
	s := &Server{
		lease:   lease,
		mux:     http.NewServeMux(),
		entries: map[key]*entry{},
		changed: make(chan struct{}),
	}
	s.mux.HandleFunc("PUT /services/{service}/{id}", s.register)
	s.mux.HandleFunc("POST /services/{service}/{id}/renew", s.renew)
	s.mux.HandleFunc("DELETE /services/{service}/{id}", s.deregister)
	s.mux.HandleFunc("GET /services/{service}", s.watch)
	return s, nil
}

func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) { s.mux.ServeHTTP(w, r) }

// Run sweeps until ctx ends.
func (s *Server) Run(ctx context.Context) {
	for ticks := time.Tick(s.lease / SweepsPerLease); ; {
		select {
		case <-ctx.Done():
			return
		case <-ticks:
			s.Sweep()
		}
	}
}

// Sweep removes the entries whose lease has run out. Leases count sweeps and not time, so a
// registry that was frozen does not find them all overdue when it wakes up.
func (s *Server) Sweep() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.sweeps++
	s.silence++
	// Self-preservation: if nobody renews, it is probably the registry that is cut off.
	isDeaf := s.silence > SweepsPerLease/2
	for key, entry := range s.entries {
		entry.age++
		if isDeaf {
			entry.age = 0
		}
		if entry.age > SweepsPerLease {
			slog.Info("a lease has run out", "service", key.service, "id", key.id)
			delete(s.entries, key)
			s.notify()
		}
	}
}

// notify wakes the watchers. Its caller holds the lock.
func (s *Server) notify() {
	close(s.changed)
	s.changed = make(chan struct{})
}

func keyOf(r *http.Request) key { return key{r.PathValue("service"), r.PathValue("id")} }

// readInstance answers a bad request itself.
func readInstance(w http.ResponseWriter, r *http.Request) (instance Instance, ok bool) {
	err := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxBody)).Decode(&instance)
	if err != nil || instance.Address == "" || keyOf(r) != (key{instance.Service, instance.ID}) {
		http.Error(w, "the body must be this instance, with its address", http.StatusBadRequest)
		return Instance{}, false
	}
	return instance, true
}

func (s *Server) register(w http.ResponseWriter, r *http.Request) {
	instance, ok := readInstance(w, r)
	if !ok {
		return
	}
	s.mu.Lock()
	s.entries[keyOf(r)] = &entry{Instance: instance}
	s.silence = 0
	s.notify()
	s.mu.Unlock()
	answer(w, s.lease)
}

func (s *Server) renew(w http.ResponseWriter, r *http.Request) {
	instance, ok := readInstance(w, r)
	if !ok {
		return
	}
	s.mu.Lock()
	entry := s.entries[keyOf(r)]
	// A process that has restarted under its old ID must not keep its old address alive.
	isListed := entry != nil && entry.Instance == instance
	if isListed {
		entry.age = 0
		s.silence = 0
	}
	s.mu.Unlock()
	if !isListed {
		http.Error(w, "register again", http.StatusGone)
		return
	}
	answer(w, s.lease)
}

func (s *Server) deregister(_ http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.entries, keyOf(r))
	s.notify()
}

// watch answers when the list differs from the caller's revision, or when the wait is over.
func (s *Server) watch(w http.ResponseWriter, r *http.Request) {
	wait, err := time.ParseDuration(cmp.Or(r.FormValue("wait"), "0s"))
	if err != nil {
		http.Error(w, "wait must be a duration, such as 10s", http.StatusBadRequest)
		return
	}
	ctx, cancel := context.WithTimeout(r.Context(), min(wait, maxWait))
	defer cancel()
	for {
		list, changed := s.list(r.PathValue("service"))
		if list.Revision != r.FormValue("revision") || ctx.Err() != nil {
			answer(w, list)
			return
		}
		select {
		case <-changed:
		case <-ctx.Done():
		}
	}
}

// list takes the list and the channel under one lock, so that no change falls between them.
func (s *Server) list(service string) (List, <-chan struct{}) {
	s.mu.Lock()
	defer s.mu.Unlock()
	list := List{Instances: []Instance{}, Partial: s.sweeps < SweepsPerLease}
	for key, entry := range s.entries {
		if key.service == service {
			list.Instances = append(list.Instances, entry.Instance)
		}
	}
	slices.SortFunc(list.Instances, byID)
	hash := sha256.Sum256(fmt.Appendf(nil, "%q", list.Instances))
	list.Revision = fmt.Sprintf("%x", hash[:8])
	return list, s.changed
}

func byID(a, b Instance) int { return cmp.Compare(a.ID, b.ID) }

func answer(w http.ResponseWriter, value any) {
	w.Header().Set("Content-Type", "application/json")
	// An error here means that the caller has gone.
	_ = json.NewEncoder(w).Encode(value)
}
