package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"os"
	"slices"
	"syscall"
	"time"

	"demos/cells/cells"
	"demos/kit"
)

const maxInFlight = 20

func runRouter(ctx context.Context) error {
	text, err := os.ReadFile(*layoutFile)
	if err != nil {
		return err
	}
	var layout cells.Layout
	if err := json.Unmarshal(text, &layout); err != nil {
		return fmt.Errorf("%s is not a layout: %w", *layoutFile, err)
	}
	routes, err := routerRoutes(layout, http.DefaultTransport, 400*time.Millisecond)
	if err != nil {
		return err
	}
	return kit.Serve(ctx, *listen, routes)
}

func routerRoutes(
	layout cells.Layout, transport http.RoundTripper, timeout time.Duration,
) (http.Handler, error) {
	router, err := cells.New(layout, timeout, maxInFlight)
	if err != nil {
		return nil, err
	}
	client := kit.Client{Transport: transport}
	fleet := slices.Concat(slices.Collect(maps.Values(layout.Cells))...)
	slices.Sort(fleet)

	forward := kit.Handler(func(r *http.Request) (any, error) {
		var answer json.RawMessage
		send := func(ctx context.Context, server string) error {
			return client.Call(ctx, r.Method, "http://"+server+r.URL.EscapedPath(), nil, &answer)
		}
		if *failOver {
			send = withFailOver(send, fleet)
		}
		err := router.Do(r.Context(), r.PathValue("tenant"), send)
		switch {
		case errors.Is(err, cells.ErrUnknownTenant):
			return nil, kit.Status(http.StatusNotFound, "%v", err)
		case errors.Is(err, cells.ErrBusy):
			return nil, kit.Status(http.StatusTooManyRequests, "%v", err)
		}
		return answer, err
	})
	mux := http.NewServeMux()
	mux.Handle("GET /tenants/{tenant}/shop", forward)
	mux.Handle("PUT /tenants/{tenant}/import", forward)
	return mux, nil
}

// withFailOver is the mistake, and what a load balancer does that knows all servers. It looks like
// more availability. But the other server may be in a cell that lacks the tenant's data, and a
// request that has crashed one server goes on to the rest of the fleet.
func withFailOver(send cells.Call, fleet []string) cells.Call {
	return func(ctx context.Context, server string) error {
		err := send(ctx, server)
		for _, other := range fleet {
			if errors.Is(err, syscall.ECONNREFUSED) {
				err = send(ctx, other)
			}
		}
		return err
	}
}
