package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"demos/kit"
	"demos/outbox/outbox"
	"demos/tracing/tracing"
)

const eventTables = outbox.Table + outbox.InboxTable

// The statuses of an order. It begins as placed, and the stock chooses one of the others.
const (
	placed    = "placed"
	confirmed = "confirmed"
	soldOut   = "sold out"
)

// A change is the payload of an event, whose key is the order's ID.
type change struct {
	Status string `json:"status"`
	// Traceparent continues the order's trace, although the relay runs after its request.
	Traceparent string `json:"traceparent"`
}

// announce stores an event in the transaction that makes the change.
func announce(ctx context.Context, tx pgx.Tx, order, status string) error {
	return outbox.Add(ctx, tx, order, change{status, tracing.FromContext(ctx).Traceparent()})
}

// withEvents makes a service that relays its outbox to another service, and applies each event
// that it receives once.
func (p platform) withEvents(
	name, receiver string, db *pgxpool.Pool, mux *http.ServeMux,
	apply func(ctx context.Context, tx pgx.Tx, order, status string) error,
) (service, error) {
	tracer := p.tracer(name)
	other, err := p.peer(tracer, receiver)
	if err != nil {
		return service{}, err
	}
	relay := outbox.Relay{DB: db, Publish: func(ctx context.Context, event outbox.Event) error {
		var c change
		if err := json.Unmarshal(event.Payload, &c); err != nil {
			return fmt.Errorf("decode the payload: %w", err)
		}
		ctx = tracing.WithParent(ctx, tracing.Parse(c.Traceparent))
		return other.call(ctx, "", "POST", "/events", event, nil)
	}}

	mux.Handle("POST /events", kit.Handler(func(r *http.Request) (any, error) {
		event, err := kit.Body[outbox.Event](r)
		var c change
		if err != nil || json.Unmarshal(event.Payload, &c) != nil {
			return nil, kit.Status(http.StatusBadRequest, "the body must be an event")
		}
		return outbox.Receive(r.Context(), db, name, event, func(tx pgx.Tx) error {
			return apply(r.Context(), tx, event.Key, c.Status)
		})
	}))
	return service{
		name:    name,
		handler: tracer.Middleware(mux),
		work:    func(ctx context.Context) { relay.Run(ctx, relayInterval, relayTimeout) },
		step: func(ctx context.Context) error {
			_, err := relay.Flush(ctx)
			return err
		},
	}, nil
}
