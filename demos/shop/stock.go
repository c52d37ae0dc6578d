package main

import (
	"context"
	"fmt"
	"net/http"

	"github.com/jackc/pgx/v5"

	"demos/kit"
)

const stockTables = eventTables + `CREATE TABLE stock (books integer NOT NULL CHECK (books >= 0));
	INSERT INTO stock VALUES (%d);`

func newStock(p platform) (service, error) {
	db, err := p.open("stock", fmt.Sprintf(stockTables, *books))
	if err != nil {
		return service{}, err
	}
	mux := http.NewServeMux()
	mux.Handle("GET /stock", kit.Handler(func(r *http.Request) (any, error) {
		var left int
		err := db.QueryRow(r.Context(), "SELECT books FROM stock").Scan(&left)
		return left, err
	}))
	return p.withEvents("stock", "orders", db, mux, reserve)
}

// reserve takes a book for an order that was placed. The inbox's row, the new stock and the
// answer in the outbox are one transaction.
func reserve(ctx context.Context, tx pgx.Tx, order, _ string) error {
	tag, err := tx.Exec(ctx, "UPDATE stock SET books = books - 1 WHERE books > 0")
	if err != nil {
		return err
	}
	if tag.RowsAffected() == 0 {
		return announce(ctx, tx, order, soldOut)
	}
	return announce(ctx, tx, order, confirmed)
}
