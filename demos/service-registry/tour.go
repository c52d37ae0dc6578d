package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"time"

	"demos/service-registry/registry"
)

// tour lets an instance pause, and then restarts the registry. It sends the heartbeats and makes
// the sweeps itself, so that it need not wait for a lease.
func tour(ctx context.Context) error {
	var current atomic.Pointer[registry.Server]
	var failures []error
	note := func(err error) { failures = append(failures, err) }
	restart := func() {
		server, err := registry.NewServer(time.Minute)
		note(err)
		current.Store(server)
	}
	restart()
	front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		current.Load().ServeHTTP(w, r)
	}))
	defer front.Close()
	client := registry.Client{URL: front.URL, Timeout: 10 * time.Second}
	shop := registry.NewWatcher(client, "prices")

	send := client.Register
	beat := func(ids ...string) {
		for _, id := range ids {
			_, err := send(ctx, registry.Instance{Service: "prices", ID: id, Address: id + ":80"})
			if !errors.Is(err, registry.ErrNoLease) {
				note(err)
			}
		}
	}
	var revision string
	show := func(event string) {
		list, err := client.List(ctx, "prices", "")
		note(err)
		if list.Revision != revision {
			note(shop.Next(ctx))
		}
		revision = list.Revision
		fmt.Printf("%s\n  the registry: %v, the shop's copy: %v\n",
			event, ids(list.Instances), ids(shop.Instances()))
	}

	beat("i1", "i2", "i3")
	show("Three instances register.")
	send = client.Heartbeat
	if *registerOnce {
		send = client.Renew
	}
	for range registry.SweepsPerLease + 1 {
		beat("i1", "i2")
		current.Load().Sweep()
	}
	show("i3 pauses for longer than its lease.")
	beat("i3")
	show("i3 wakes up, and sends a heartbeat.")
	restart()
	beat("i1")
	show("The registry restarts, and so far only i1 has sent a heartbeat.")
	beat("i2", "i3")
	show("The others send theirs.")
	return errors.Join(failures...)
}

func ids(instances []registry.Instance) []string {
	var ids []string
	for _, instance := range instances {
		ids = append(ids, instance.ID)
	}
	return ids
}
