package main

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"demos/kit"
	"demos/kit/postgres"
	"demos/saga/saga"
)

const servicesTables = saga.BarrierTable + `
CREATE TABLE supplies (item text PRIMARY KEY, amount int NOT NULL);
INSERT INTO supplies VALUES
	('dollars', 10000), ('books', 400), ('boxes', 400), ('monday slot', 400);
CREATE TABLE ledger (line serial, order_id text NOT NULL, step text NOT NULL, change int NOT NULL);`

// An entry is a line of the ledger.
type entry struct {
	Order  string `json:"order"`
	Step   string `json:"step"`
	Change int    `json:"change"`
}

// services fakes the bank, the warehouse and the courier. Each step takes something from a
// supply in a transaction of its own, so they could as well have a database each.
type services struct {
	db *pgxpool.Pool
}

func runServices(ctx context.Context) error {
	db, err := postgres.Open(ctx, postgres.URL(), "saga_services", servicesTables)
	if err != nil {
		return err
	}
	defer postgres.Close(db)
	return kit.Serve(ctx, *listen, services{db}.routes())
}

func (s services) routes() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("POST /{step}/do", kit.Handler(func(r *http.Request) (any, error) {
		return "done", s.book(r, saga.Barrier.Do, -1)
	}))
	mux.Handle("POST /{step}/undo", kit.Handler(func(r *http.Request) (any, error) {
		return "undone", s.book(r, saga.Barrier.Undo, +1)
	}))
	mux.Handle("GET /ledger", kit.Handler(func(r *http.Request) (any, error) {
		const query = "SELECT order_id, step, change FROM ledger ORDER BY line"
		rows, _ := s.db.Query(r.Context(), query)
		return pgx.CollectRows(rows, pgx.RowToStructByPos[entry])
	}))
	return mux
}

// A guard is Barrier.Do or Barrier.Undo.
type guard func(saga.Barrier, context.Context, func(pgx.Tx) error) error

// book takes what the step needs, or with a positive sign gives it back.
func (s services) book(r *http.Request, guarded guard, sign int) error {
	// A participant may well go on after its caller has given up, as these do.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(r.Context()), time.Second)
	defer cancel()
	placed, err := kit.Body[order](r)
	if err != nil {
		return err
	}
	step := r.PathValue("step")
	item, amount := needs(step, placed)
	err = guarded(saga.Barrier{DB: s.db, Saga: placed.ID, Step: step}, ctx, func(tx pgx.Tx) error {
		tag, err := tx.Exec(ctx, `WITH changed AS (
			UPDATE supplies SET amount = amount + $2
			WHERE item = $1 AND amount + $2 >= 0 RETURNING 1
		) INSERT INTO ledger (order_id, step, change) SELECT $3, $4, $2 FROM changed`,
			item, sign*amount, placed.ID, step)
		if err == nil && tag.RowsAffected() == 0 {
			return saga.ErrRefused
		}
		return err
	})
	if errors.Is(err, saga.ErrRefused) {
		return kit.Status(http.StatusConflict, "%s is refused", step)
	}
	return err
}

func needs(step string, placed order) (item string, amount int) {
	switch step {
	case "charge":
		return "dollars", 25
	case "stock":
		return "books", 1
	case "delivery":
		return placed.Day + " slot", 1
	case "handover":
		return "boxes", 1
	}
	return "", 0
}
