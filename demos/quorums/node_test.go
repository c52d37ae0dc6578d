package main

import (
	"net/http/httptest"
	"testing"
	"time"

	"demos/quorums/quorum"
)

func TestNodesWithOtherQuorumSizesDoNotWorkTogether(t *testing.T) {
	servers := []*httptest.Server{httptest.NewUnstartedServer(nil), httptest.NewUnstartedServer(nil)}
	all := []string{servers[0].Listener.Addr().String(), servers[1].Listener.Addr().String()}
	var nodes []node
	for i, server := range servers {
		defer server.Close()
		*readQuorum, *writeQuorum = 1+i, 2-i
		dir := t.TempDir()
		if err := quorum.Create(dir); err != nil {
			t.Fatal(err)
		}
		n, err := newNode(dir, all[i], all, 10*time.Second)
		if err != nil {
			t.Fatal(err)
		}
		defer n.store.Close()
		server.Config.Handler = n.routes()
		server.Start()
		nodes = append(nodes, n)
	}
	// It would be on one replica, and the first node reads only one.
	if nodes[1].coordinator.Write(t.Context(), "price", "2") == nil {
		t.Fatal("the write was confirmed")
	}
}
