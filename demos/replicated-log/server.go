package main

import (
	"context"
	"errors"
	"net/http"
	"strings"

	"demos/kit"
	"demos/replicated-log/replog"
)

func runInit(context.Context) error { return replog.Create(*data) }

func runController(ctx context.Context) error {
	c, err := replog.OpenController(*data, strings.Split(*brokers, ","), *tick*5/2)
	if err != nil {
		return err
	}
	defer c.Close()
	return kit.Serve(ctx, *controller, kit.Handle(c.Heartbeat))
}

func runBroker(ctx context.Context) error {
	broker, err := replog.Open(*data, replog.Config{
		Name: *listen, MinInSync: *minInSync, Tick: *tick,
		Heartbeat: func(ctx context.Context, beat replog.Heartbeat) (replog.Assignment, error) {
			return call[replog.Assignment](ctx, *controller+"/heartbeat", beat)
		},
		Fetch: func(ctx context.Context, leader string, f replog.Fetch) (replog.Batch, error) {
			return call[replog.Batch](ctx, leader+"/fetch", f)
		},
	})
	if err != nil {
		return err
	}
	defer broker.Close()
	go broker.Run(ctx)

	mux := http.NewServeMux()
	mux.Handle("POST /fetch", kit.Handle(broker.Fetch))
	mux.Handle("POST /append", kit.Handle(func(ctx context.Context, r replog.Record) (int, error) {
		ctx, cancel := context.WithTimeout(ctx, *tick*6)
		defer cancel()
		return produce(ctx, broker, r)
	}))
	mux.Handle("POST /read", kit.Handle(func(_ context.Context, from int) ([]replog.Record, error) {
		return broker.Read(from)
	}))
	mux.Handle("POST /offset", kit.Handle(func(_ context.Context, group string) (int, error) {
		return broker.Offset(group)
	}))
	return kit.Serve(ctx, *listen, mux)
}

// produce returns the offset of the record, once it is confirmed.
func produce(ctx context.Context, broker *replog.Broker, record replog.Record) (int, error) {
	at, err := broker.Append(record)
	if errors.Is(err, replog.ErrInvalid) {
		return 0, kit.Status(http.StatusBadRequest, "%v", err)
	}
	if err != nil || *acksOne {
		// The mistake is not to wait: the next leader may lack the record, and reuse its offset.
		return at.Offset, err
	}
	return at.Offset, broker.Wait(ctx, at)
}

func call[Out any](ctx context.Context, target string, in any) (out Out, err error) {
	err = kit.Client{}.Call(ctx, "POST", "http://"+target, in, &out)
	return out, err
}
