package main

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"demos/paxos/paxos"
)

// tour has A chosen by a1 and a2, and then lets a3, which knows nothing of that, propose B.
func tour(ctx context.Context) error {
	root, err := os.MkdirTemp("", "paxos")
	if err != nil {
		return err
	}
	defer os.RemoveAll(root)

	var running [3]atomic.Pointer[http.Handler]
	var addresses []string
	for i := range running {
		if err := paxos.Create(filepath.Join(root, fmt.Sprint(i))); err != nil {
			return err
		}
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if routes := running[i].Load(); routes != nil {
				(*routes).ServeHTTP(w, r)
			} else {
				http.Error(w, "the server is down", http.StatusServiceUnavailable)
			}
		}))
		defer server.Close()
		addresses = append(addresses, server.Listener.Addr().String())
	}
	const a1, a2, a3 = 0, 1, 2
	var acceptors []*paxos.Acceptor
	stopAll := func() {
		for i := range running {
			running[i].Store(nil)
		}
		for _, acceptor := range acceptors {
			acceptor.Close()
		}
		acceptors = nil
	}
	defer stopAll()

	for _, step := range []struct {
		story       string
		up          []int
		asked       int
		name, value string
	}{
		{"a3 is down.", []int{a1, a2}, a1, "failover-1", "A"},
		{"a1 crashes, a2 restarts, and a3 is back.", []int{a2, a3}, a3, "failover-1", "B"},
		{"Another failover is another decision.", []int{a2, a3}, a3, "failover-2", "B"},
	} {
		fmt.Println(step.story)
		stopAll()
		for _, i := range step.up {
			acceptor, err := openAcceptor(filepath.Join(root, fmt.Sprint(i)))
			if err != nil {
				return err
			}
			acceptors = append(acceptors, acceptor)
			routes, err := newServer(addresses[i], addresses, acceptor, 2*time.Second)
			if err != nil {
				return err
			}
			running[i].Store(&routes)
		}
		chosen, err := propose(ctx, addresses[step.asked], step.name, step.value)
		if err != nil {
			return err
		}
		fmt.Printf("  a%d proposes %s for %s. Chosen: %s\n",
			step.asked+1, step.value, step.name, chosen)
	}
	return nil
}
