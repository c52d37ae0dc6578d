package main

import (
	"context"
	"fmt"
	"math/big"
	"net/http"
	"strings"
	"sync"

	"demos/crdts/crdt"
	"demos/kit"
)

// A shop is a CRDT because its fields are, and it merges them one by one.
type shop struct {
	Sold crdt.Counter
	Cart crdt.Set
}

func (s shop) Merge(other shop) shop {
	return shop{s.Sold.Merge(other.Sold), s.Cart.Merge(other.Cart)}
}

// A view is what a customer sees.
type view struct {
	Sold *big.Int
	Cart []string
}

func (v view) String() string { return fmt.Sprintf("{Sold:%v Cart:%v}", v.Sold, v.Cart) }

type store interface {
	crdt.Updater[shop]
	State() shop
	Close() error
}

func openStore(path, name string) (store, error) {
	if *inMemory {
		return &memory{name: name}, nil
	}
	return crdt.Open[shop](path)
}

func runReplica(ctx context.Context) error {
	s, err := openStore(*data, *listen)
	if err != nil {
		return err
	}
	defer s.Close()
	for address := range strings.SplitSeq(*replicas, ",") {
		if address != *listen {
			go crdt.Follow(ctx, s, peer("http://"+address), *interval)
		}
	}
	return kit.Serve(ctx, *listen, routes(s))
}

func peer(url string) func(context.Context) (shop, error) {
	return func(ctx context.Context) (state shop, err error) {
		err = kit.Client{}.Call(ctx, "GET", url+"/state", nil, &state)
		return state, err
	}
}

func routes(s store) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("POST /sales", kit.Handler(func(r *http.Request) (any, error) {
		amount, err := kit.Body[int64](r)
		if err != nil {
			return nil, err
		}
		return "counted", s.Update(func(id string, state shop) shop {
			return shop{state.Sold.Add(id, amount), state.Cart}
		})
	}))
	mux.Handle("PUT /cart/{item}", kit.Handler(func(r *http.Request) (any, error) {
		return "added", s.Update(func(id string, state shop) shop {
			return shop{state.Sold, state.Cart.Add(id, r.PathValue("item"))}
		})
	}))
	mux.Handle("DELETE /cart/{item}", kit.Handler(func(r *http.Request) (any, error) {
		return "removed", s.Update(func(_ string, state shop) shop {
			return shop{state.Sold, state.Cart.Remove(r.PathValue("item"))}
		})
	}))
	mux.Handle("GET /view", kit.Handler(func(*http.Request) (any, error) {
		state := s.State()
		return view{state.Sold.Value(), state.Cart.Items()}, nil
	}))
	mux.Handle("GET /state", kit.Handler(func(*http.Request) (any, error) {
		return s.State(), nil
	}))
	return mux
}

// memory is the mistake: it trusts the peers to give the state back after a restart. They lack its
// last updates, and take its first new ones for old ones, since those reuse its name and numbers.
type memory struct {
	name  string
	mu    sync.Mutex
	state shop
}

func (m *memory) Close() error { return nil }

func (m *memory) State() shop {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.state
}

func (m *memory) Update(change func(string, shop) shop) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.state = change(m.name, m.state)
	return nil
}
