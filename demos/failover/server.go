package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"demos/failover/failover"
	"demos/kit"
)

func runInit(context.Context) error { return failover.Create(*data) }

func runServer(ctx context.Context) error {
	if !slices.Contains(strings.Split(*servers, ","), *listen) {
		return fmt.Errorf("-servers must name %s", *listen)
	}
	server, err := failover.Open(*data, peersExcept(*listen))
	if err != nil {
		return err
	}
	defer server.Close()
	// Requests in flight need their copies during a shutdown too.
	go server.Run(context.WithoutCancel(ctx), *timeout)
	return kit.Serve(ctx, *listen, routes(server, *downAfter))
}

func runMonitor(ctx context.Context) error {
	monitor := failover.Monitor{Servers: peersExcept(""), Timeout: *timeout, DownAfter: *downAfter}
	return monitor.Run(ctx)
}

func peersExcept(self string) (peers []failover.Peer) {
	// A server that is named twice must not count twice towards a majority.
	for _, address := range slices.Compact(slices.Sorted(strings.SplitSeq(*servers, ","))) {
		if address != self {
			peers = append(peers, remote("http://"+address))
		}
	}
	return peers
}

// routes lets an order wait for its copy as long as the patience.
func routes(server *failover.Server, patience time.Duration) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("PUT /orders/{id}", kit.Handler(func(r *http.Request) (any, error) {
		appended, err := server.Append(r.PathValue("id"))
		if errors.Is(err, failover.ErrInvalid) {
			return nil, kit.Status(http.StatusBadRequest, "%v", err)
		}
		if err != nil {
			return nil, err
		}
		if *async {
			// The mistake: the only copy is on a server that may be cut off, or replaced already.
			return "confirmed", nil
		}
		ctx, cancel := context.WithTimeout(r.Context(), patience)
		defer cancel()
		return "confirmed", server.Wait(ctx, appended)
	}))
	mux.Handle("GET /orders", kit.Handler(func(*http.Request) (any, error) {
		return server.Writes()
	}))
	mux.Handle("POST /status", kit.Handler(func(r *http.Request) (any, error) {
		return server.Status(r.Context())
	}))
	mux.Handle("POST /fence", kit.Handle(server.Fence))
	mux.Handle("POST /promote", kit.Handle(server.Promote))
	mux.Handle("POST /copy", kit.Handle(server.Copy))
	return mux
}

// remote is the client of the server at this URL.
type remote string

func (r remote) Status(ctx context.Context) (failover.Status, error) {
	return r.call(ctx, "/status", nil)
}

func (r remote) Fence(ctx context.Context, epoch int) (failover.Status, error) {
	return r.call(ctx, "/fence", epoch)
}

func (r remote) Promote(ctx context.Context, epoch int) (failover.Status, error) {
	return r.call(ctx, "/promote", epoch)
}

func (r remote) Copy(ctx context.Context, batch failover.Batch) (failover.Status, error) {
	return r.call(ctx, "/copy", batch)
}

func (r remote) call(ctx context.Context, path string, in any) (status failover.Status, err error) {
	err = kit.Client{}.Call(ctx, "POST", string(r)+path, in, &status)
	return status, err
}
