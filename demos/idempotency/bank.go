package main

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"demos/idempotency/idempotency"
	"demos/kit"
	"demos/kit/postgres"
)

const bankTables = idempotency.Table + `
CREATE TABLE accounts (id text PRIMARY KEY, balance bigint NOT NULL);
INSERT INTO accounts VALUES ('c1', 1000);
CREATE TABLE charges (receipt serial, account text, purpose text, amount bigint);`

const (
	retention      = 24 * time.Hour
	requestTimeout = 2 * time.Second
)

type payment struct {
	Purpose string `json:"purpose"`
	Amount  int    `json:"amount"`
}

type charge struct {
	Receipt int `json:"receipt"`
	payment
}

func runBank(ctx context.Context) error {
	db, err := postgres.Open(ctx, postgres.URL(), "idempotency_bank", bankTables)
	if err != nil {
		return err
	}
	defer postgres.Close(db)
	go func() {
		for kit.Sleep(ctx, time.Minute) {
			if err := idempotency.Expire(ctx, db, retention); err != nil {
				slog.Warn("old keys stay for now", "err", err)
			}
		}
	}()
	// A request holds a connection and the lock on its key, so it must not hang.
	handler := http.TimeoutHandler(routes(db, pay(db)), requestTimeout, "try again")
	return kit.Serve(ctx, *listen, handler)
}

func routes(db *pgxpool.Pool, pay idempotency.Work) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("POST /accounts/{id}/charges", idempotency.Handler(db, customer, pay))
	mux.Handle("GET /accounts/{id}/charges", kit.Handler(func(r *http.Request) (any, error) {
		rows, _ := db.Query(r.Context(), `SELECT receipt, purpose, amount FROM charges
			WHERE account = $1 ORDER BY receipt`, customer(r))
		return pgx.CollectRows(rows, pgx.RowToStructByName[charge])
	}))
	return mux
}

// customer trusts the path. A real bank takes the customer from the session.
func customer(r *http.Request) string { return r.PathValue("id") }

const chargeIfCovered = `WITH paid AS (
	UPDATE accounts SET balance = balance - $3 WHERE id = $1 AND balance >= $3 RETURNING id
) INSERT INTO charges (account, purpose, amount) SELECT id, $2, $3 FROM paid RETURNING receipt`

// pay knows nothing of keys. It only has to use the transaction that it is given.
func pay(db *pgxpool.Pool) idempotency.Work {
	return func(r *http.Request, body []byte, tx pgx.Tx) (idempotency.Response, error) {
		var p payment
		if err := json.Unmarshal(body, &p); err != nil || p.Amount <= 0 {
			return respond(http.StatusBadRequest, "send JSON with a positive amount")
		}
		query := tx.QueryRow
		if *outsideTx {
			// The mistake: on the pool, the charge commits at once. If the key's transaction then
			// fails, the retry finds no key, and charges again.
			query = db.QueryRow
		}
		var receipt int
		err := query(r.Context(), chargeIfCovered, customer(r), p.Purpose, p.Amount).Scan(&receipt)
		if errors.Is(err, pgx.ErrNoRows) {
			// A refusal is a response and no error, so that it is stored too.
			return respond(http.StatusPaymentRequired, "insufficient funds")
		}
		if err != nil {
			return idempotency.Response{}, err
		}
		return respond(http.StatusCreated, charge{receipt, p})
	}
}

func respond(status int, answer any) (idempotency.Response, error) {
	body, err := json.Marshal(answer)
	return idempotency.Response{Status: status, Body: append(body, '\n')}, err
}
