package main

import (
	"context"
	"flag"
	"math/rand/v2"
	"time"

	etcd "go.etcd.io/etcd/client/v3"
)

// hold keeps a key under a lease of 10 s, as an instance of go-zero does.
func hold() {
	name := flag.String("name", "", "the key")
	client := connectToEtcd()
	// Holders that started together would all die at the same point between two renewals.
	time.Sleep(rand.N(3500 * time.Millisecond))
	ctx := context.Background()
	lease, err := client.Grant(ctx, 10)
	check(err)
	_, err = client.Put(ctx, *name, "", etcd.WithLease(lease.ID))
	check(err)
	renewals, err := client.KeepAlive(ctx, lease.ID)
	check(err)
	for range renewals {
		event("renewed")
	}
}

func watch() {
	for answer := range connectToEtcd().Watch(context.Background(), "", etcd.WithPrefix()) {
		for _, change := range answer.Events {
			if change.Type == etcd.EventTypeDelete {
				event("gone", string(change.Kv.Key))
			}
		}
	}
}

func connectToEtcd() *etcd.Client {
	client, err := etcd.New(etcd.Config{Endpoints: arguments()})
	check(err)
	return client
}
