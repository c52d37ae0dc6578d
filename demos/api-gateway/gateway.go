package main

import (
	"context"
	"net/http"
	"strings"
	"time"

	"demos/api-gateway/proxy"
	"demos/kit"
)

const (
	routeTimeout = 300 * time.Millisecond
	hedgeAfter   = 50 * time.Millisecond
	aliceToken   = "Bearer alice-token"
)

func runGateway(ctx context.Context) error {
	gateway, err := newGateway(strings.Split(*backends, ","), routeTimeout)
	if err != nil {
		return err
	}
	return kit.Serve(ctx, *listen, gateway)
}

func newGateway(instances []string, timeout time.Duration) (*proxy.Proxy, error) {
	gateway := &proxy.Proxy{
		// A real gateway checks the signature of a token here.
		Authenticate: func(r *http.Request) (string, bool) {
			return "alice", r.Header.Get("Authorization") == aliceToken
		},
	}
	if *hedgeWrites {
		// The mistake. A late instance may still place the order, and its copy places it too.
		gateway.MayRepeat = func(*http.Request) bool { return true }
	}
	return gateway, gateway.SetRoutes([]proxy.Route{
		{Pattern: "/prices/", Instances: instances, Timeout: timeout, HedgeAfter: hedgeAfter},
		{Pattern: "/orders", Instances: instances, Timeout: timeout, HedgeAfter: hedgeAfter},
	})
}
