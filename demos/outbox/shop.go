package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"log/slog"
	"net/http"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"demos/kit"
	"demos/kit/postgres"
	"demos/outbox/outbox"
)

const shopTables = outbox.Table + "CREATE TABLE orders (id text PRIMARY KEY);"

type shop struct {
	db        *pgxpool.Pool
	warehouse string
}

func runShop(ctx context.Context) error {
	db, err := postgres.Open(ctx, postgres.URL(), "outbox_shop", shopTables)
	if err != nil {
		return err
	}
	defer postgres.Close(db)
	s := shop{db, *warehouseURL}
	// The relay may stop at any moment: what it has not deleted is published after the next start.
	go s.relay().Run(ctx, 200*time.Millisecond, time.Second)
	return kit.Serve(ctx, *listen, s.routes())
}

func (s shop) routes() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("PUT /orders/{id}", kit.Handler(func(r *http.Request) (any, error) {
		if *dualWrite {
			return "placed", s.placeThenPublish(r.Context(), r.PathValue("id"))
		}
		return "placed", s.place(r.Context(), r.PathValue("id"))
	}))
	mux.Handle("GET /orders", kit.Handler(func(r *http.Request) (any, error) {
		rows, _ := s.db.Query(r.Context(), "SELECT id FROM orders ORDER BY id")
		return pgx.CollectRows(rows, pgx.RowTo[string])
	}))
	return mux
}

// insertOrder changes nothing if the customer repeats the request.
const insertOrder = "INSERT INTO orders VALUES ($1) ON CONFLICT DO NOTHING"

// place commits the order and its event together.
func (s shop) place(ctx context.Context, id string) error {
	return pgx.BeginFunc(ctx, s.db, func(tx pgx.Tx) error {
		tag, err := tx.Exec(ctx, insertOrder, id)
		if err != nil || tag.RowsAffected() == 0 {
			return err
		}
		return outbox.Add(ctx, tx, id, "placed")
	})
}

// placeThenPublish is the mistake. If anything fails after the commit, the event is lost, and a
// repeated request finds the order and publishes nothing.
func (s shop) placeThenPublish(ctx context.Context, id string) error {
	tag, err := s.db.Exec(ctx, insertOrder, id)
	if err != nil || tag.RowsAffected() == 0 {
		return err
	}
	slog.Info("committed, and about to publish", "order", id)
	var eventID [16]byte
	rand.Read(eventID[:])
	return s.publish(ctx, outbox.Event{ID: fmt.Sprintf("%x", eventID), Key: id})
}

func (s shop) relay() outbox.Relay {
	return outbox.Relay{DB: s.db, Publish: s.publish}
}

// publish calls the warehouse itself. With a broker, this is the call of its producer.
func (s shop) publish(ctx context.Context, event outbox.Event) error {
	client := kit.Client{Timeout: 500 * time.Millisecond}
	return client.Call(ctx, "POST", s.warehouse+"/events", event, nil)
}
