package main

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"time"

	"demos/kit"
	"demos/sharding/shard"
)

func runInit(context.Context) error { return shard.Create(*data) }

func runServer(ctx context.Context) error {
	server, err := shard.Open(*data, shard.Config{
		Name:     *listen,
		Founders: strings.Split(*founders, ","),
		Send: func(ctx context.Context, server string, handover shard.Handover) error {
			return kit.Client{}.Call(ctx, "POST", "http://"+server+"/slots", handover, nil)
		},
		UnsafeServeWhileMoving: *serveWhileMoving,
	})
	if err != nil {
		return err
	}
	defer server.Close()
	go server.Run(ctx, 150*time.Millisecond, 300*time.Millisecond)

	mux := http.NewServeMux()
	mux.Handle("POST /keys", handle(server.Do))
	mux.Handle("POST /plan", handle(server.Adopt))
	mux.Handle("POST /slots", handle(func(ctx context.Context, h shard.Handover) (string, error) {
		return "stored", server.Receive(ctx, h)
	}))
	return kit.Serve(ctx, *listen, mux)
}

// handle answers a refusal with 400, so that nobody takes it for an outage.
func handle[In, Out any](method func(context.Context, In) (Out, error)) kit.Handler {
	return func(r *http.Request) (any, error) {
		answer, err := kit.Handle(method)(r)
		if errors.Is(err, shard.ErrRefused) {
			return nil, kit.Status(http.StatusBadRequest, "%v", err)
		}
		return answer, err
	}
}
