package main

import (
	"context"
	"net/http"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"demos/kit"
	"demos/kit/postgres"
	"demos/outbox/outbox"
)

const warehouseTables = outbox.InboxTable + "CREATE TABLE parcels (order_id text NOT NULL);"

type warehouse struct {
	db *pgxpool.Pool
}

func runWarehouse(ctx context.Context) error {
	db, err := postgres.Open(ctx, postgres.URL(), "outbox_warehouse", warehouseTables)
	if err != nil {
		return err
	}
	defer postgres.Close(db)
	return kit.Serve(ctx, *listen, warehouse{db}.routes())
}

func (w warehouse) routes() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("POST /events", kit.Handler(w.receive))
	mux.Handle("GET /parcels", kit.Handler(func(r *http.Request) (any, error) {
		rows, _ := w.db.Query(r.Context(), "SELECT order_id FROM parcels ORDER BY order_id")
		return pgx.CollectRows(rows, pgx.RowTo[string])
	}))
	return mux
}

// receive answers only after the commit, since the answer lets the relay delete the event.
func (w warehouse) receive(r *http.Request) (any, error) {
	ctx := r.Context()
	event, err := kit.Body[outbox.Event](r)
	if err != nil {
		return nil, err
	}
	pack := func(tx pgx.Tx) error {
		_, err := tx.Exec(ctx, "INSERT INTO parcels VALUES ($1)", event.Key)
		return err
	}
	if *noInbox {
		return "packed", pgx.BeginFunc(ctx, w.db, pack)
	}
	isNew, err := outbox.Receive(ctx, w.db, "packing", event, pack)
	if !isNew {
		return "seen before", err
	}
	return "packed", err
}
