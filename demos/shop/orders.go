package main

import (
	"context"
	"net/http"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"demos/kit"
)

const ordersTables = eventTables + `CREATE TABLE orders (
	id       text PRIMARY KEY,
	customer text NOT NULL,
	status   text NOT NULL
);`

// An order is for one book.
type order struct {
	ID       string `json:"id"`
	Customer string `json:"customer"`
	Status   string `json:"status"`
}

type orders struct {
	db      *pgxpool.Pool
	version string
}

func newOrders(p platform) (service, error) {
	db, err := p.open("orders", ordersTables)
	if err != nil {
		return service{}, err
	}
	o := orders{db, p.version}
	mux := http.NewServeMux()
	mux.Handle("PUT /orders/{id}", kit.Handler(o.place))
	mux.Handle("GET /orders", kit.Handler(o.list))
	return p.withEvents("orders", "stock", db, mux, settle)
}

// place commits the order and its event together. A repeated request changes nothing.
func (o orders) place(r *http.Request) (any, error) {
	if o.version == "v2" {
		return nil, kit.Status(http.StatusInternalServerError, "v2 has a bug")
	}
	ctx := r.Context()
	id := r.PathValue("id")
	customer, err := kit.Body[string](r)
	if err != nil {
		return nil, err
	}
	return placed, pgx.BeginFunc(ctx, o.db, func(tx pgx.Tx) error {
		const insert = "INSERT INTO orders VALUES ($1, $2, $3) ON CONFLICT DO NOTHING"
		tag, err := tx.Exec(ctx, insert, id, customer, placed)
		if err != nil {
			return err
		}
		if tag.RowsAffected() == 1 {
			return announce(ctx, tx, id, placed)
		}
		var owner string
		err = tx.QueryRow(ctx, "SELECT customer FROM orders WHERE id = $1", id).Scan(&owner)
		if err == nil && owner != customer {
			return kit.Status(http.StatusConflict, "%s is another customer's order", id)
		}
		return err
	})
}

func (o orders) list(r *http.Request) (any, error) {
	rows, _ := o.db.Query(r.Context(), "SELECT id, customer, status FROM orders ORDER BY id")
	return pgx.CollectRows(rows, pgx.RowToStructByName[order])
}

// settle notes what the stock has decided.
func settle(ctx context.Context, tx pgx.Tx, order, status string) error {
	_, err := tx.Exec(ctx, "UPDATE orders SET status = $2 WHERE id = $1", order, status)
	return err
}
