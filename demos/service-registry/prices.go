package main

import (
	"context"
	"crypto/rand"
	"log/slog"
	"net/http"
	"time"

	"demos/kit"
	"demos/service-registry/registry"
)

// drainTime lets the callers' copies catch up before an instance stops listening.
const drainTime = 200 * time.Millisecond

// A price says which instance has made it.
type price struct {
	Cents    int    `json:"cents"`
	Instance string `json:"instance"`
}

func runPrices(ctx context.Context) error {
	// The port is open before anybody can learn of it.
	listener, err := kit.Listen(*listen)
	if err != nil {
		return err
	}
	self := registry.Instance{Service: "prices", ID: rand.Text()[:8], Address: *listen}
	client := registry.Client{URL: *registryURL, Timeout: timeout}

	// Leave in the right order: deregister, drain, and only then stop serving.
	serving, stopServing := context.WithCancel(context.WithoutCancel(ctx))
	go func() {
		defer stopServing()
		if *registerOnce {
			registerAndOnlyRenew(ctx, client, self)
		} else {
			client.Keep(ctx, self)
		}
		time.Sleep(drainTime)
	}()
	mux := http.NewServeMux()
	mux.Handle("GET /price", kit.Handler(func(*http.Request) (any, error) {
		return price{Cents: 1999, Instance: self.ID}, nil
	}))
	return kit.ServeOn(serving, listener, mux)
}

// registerAndOnlyRenew is the mistake. It takes a rejected renewal for a passing error, so an
// instance that has lost its lease keeps running, and is never listed again.
func registerAndOnlyRenew(ctx context.Context, client registry.Client, self registry.Instance) {
	for send := client.Register; ctx.Err() == nil; kit.Sleep(ctx, *lease/3) {
		if _, err := send(ctx, self); err != nil {
			slog.Warn("a heartbeat has failed", "err", err)
			continue
		}
		send = client.Renew
	}
	if err := client.Deregister(context.WithoutCancel(ctx), self); err != nil {
		slog.Warn("the entry stays until its lease runs out", "err", err)
	}
}
