package main

import (
	"context"
	"errors"
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"time"

	"demos/failover/failover"
	"demos/kit"
)

// tour promotes a replica behind the back of a primary that goes on taking orders.
func tour(ctx context.Context) error {
	dir, err := os.MkdirTemp("", "failover")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	var fronts []*httptest.Server
	var peers []failover.Peer
	for range 3 {
		front := httptest.NewUnstartedServer(nil)
		defer front.Close()
		fronts = append(fronts, front)
		peers = append(peers, remote("http://"+front.Listener.Addr().String()))
	}
	var all []*failover.Server
	for i, front := range fronts {
		others := []failover.Peer{peers[1], peers[2]}
		if i > 0 {
			// n2 and n3 cannot reach n1, so it does not hear of its successor from them.
			others = []failover.Peer{peers[3-i], unreachable{}}
		}
		path := filepath.Join(dir, fmt.Sprint(i))
		if err := failover.Create(path); err != nil {
			return err
		}
		server, err := failover.Open(path, others)
		if err != nil {
			return err
		}
		defer server.Close()
		all = append(all, server)
		front.Config.Handler = routes(server, time.Minute)
		front.Start()
		go server.Run(ctx, time.Minute)
	}
	order := func(server int, name, id string) {
		answer := "confirmed"
		err := kit.Client{}.Call(ctx, "PUT", fronts[server].URL+"/orders/"+id, nil, nil)
		if err != nil {
			answer = err.Error()
		}
		fmt.Printf("  %s at the %s primary: %s\n", id, name, answer)
	}

	fmt.Println("The monitor promotes n1 in epoch 1.")
	monitor := failover.Monitor{Servers: peers, Timeout: time.Minute}
	if _, err := monitor.Failover(ctx, 1); err != nil {
		return err
	}
	order(0, "first", "order-1")
	// A copy that is still on its way would meet the fence, and so warn n1 early.
	for _, replica := range all[1:] {
		for status := (failover.Status{}); status.Offset == 0 && kit.Sleep(ctx, time.Millisecond); {
			status, _ = replica.Status(ctx)
		}
	}
	fmt.Println("The monitor cannot reach n1. It fences n2 and n3, and promotes one in epoch 2.")
	monitor.Servers = peers[1:]
	promoted, err := monitor.Failover(ctx, 2)
	if err != nil {
		return err
	}
	order(0, "old", "order-2")
	order(1+promoted, "new", "order-3")
	primary := all[1+promoted]
	// With -async, the last order may not have its copy yet.
	status, err := primary.Status(ctx)
	if err := errors.Join(err, primary.Wait(ctx, status)); err != nil {
		return err
	}
	orders, err := primary.Writes()
	fmt.Println("The new primary has", orders)
	return err
}

type unreachable struct{ failover.Peer }

func (unreachable) Copy(context.Context, failover.Batch) (failover.Status, error) {
	return failover.Status{}, errors.New("the link is cut")
}
