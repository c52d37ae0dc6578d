package main

import (
	"context"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"demos/api-gateway/proxy"
	"demos/kit"
)

func runControl(ctx context.Context) error {
	return kit.Serve(ctx, *listen, controlRoutes(strings.Split(*backends, ","), routeTimeout))
}

// controlRoutes is a control plane for one service. A real one watches a registry.
func controlRoutes(initial []string, timeout time.Duration) http.Handler {
	var instances atomic.Pointer[[]string]
	instances.Store(&initial)
	mux := http.NewServeMux()
	mux.Handle("GET /routes", kit.Handler(func(*http.Request) (any, error) {
		return []proxy.Route{{
			Pattern:    "prices/",
			Instances:  *instances.Load(),
			Timeout:    timeout,
			HedgeAfter: hedgeAfter,
		}}, nil
	}))
	mux.Handle("PUT /instances", kit.Handler(func(r *http.Request) (any, error) {
		next, err := kit.Body[[]string](r)
		if err == nil {
			instances.Store(&next)
		}
		return next, err
	}))
	return mux
}

func runSidecar(ctx context.Context) error {
	sidecar := &proxy.Proxy{}
	go sidecar.Watch(ctx, *interval, fetchFrom(*controlURL))
	return kit.Serve(ctx, *listen, sidecar)
}

func fetchFrom(control string) func(context.Context) ([]proxy.Route, error) {
	return func(ctx context.Context) (routes []proxy.Route, err error) {
		err = kit.Client{}.Call(ctx, "GET", control+"/routes", nil, &routes)
		if *forgetRoutes {
			// The mistake. Without the error, a failed poll looks like an empty list, and the
			// outage of the control plane becomes one of every service.
			return routes, nil
		}
		return routes, err
	}
}

// through is the client of a service in the mesh. It calls http://prices, and knows no instance.
func through(sidecar string, timeout time.Duration) kit.Client {
	toSidecar := func(*http.Request) (*url.URL, error) { return url.Parse(sidecar) }
	return kit.Client{Timeout: timeout, Transport: &http.Transport{Proxy: toSidecar}}
}
