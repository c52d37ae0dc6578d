package main

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net/http"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"demos/kit"
	"demos/kit/postgres"
	"demos/two-phase-commit/twophase"
)

// Each bank has one account.
const bankTables = `
CREATE TABLE account (balance bigint NOT NULL CHECK (balance >= 0));
INSERT INTO account VALUES (100);
CREATE TABLE entries (transfer text PRIMARY KEY, change bigint NOT NULL);`

// The outcomes of a transfer.
const (
	committed = "committed"
	aborted   = "aborted"
	unknown   = "unknown"
)

// A transfer moves money from bank1 to bank2, or back if its amount is negative.
type transfer struct {
	ID     string `json:"id"`
	Amount int    `json:"amount"`
}

// A statement is what a bank has committed.
type statement struct {
	Balance int            `json:"balance"`
	Entries map[string]int `json:"entries"`
}

type payments struct {
	banks       map[string]*pgxpool.Pool
	coordinator *twophase.Coordinator
}

// newPayments keeps the coordinator's log in the database of bank1.
func newPayments(name string, bank1, bank2 *pgxpool.Pool, timeout time.Duration) (payments, error) {
	banks := map[string]*pgxpool.Pool{"bank1": bank1, "bank2": bank2}
	config := twophase.Config{Name: name, Log: bank1, Participants: banks, Timeout: timeout}
	coordinator, err := twophase.New(config)
	return payments{banks, coordinator}, err
}

func runPayments(ctx context.Context) error {
	bank1, err := postgres.Open(ctx, postgres.URL(), "2pc_bank1", twophase.Table+bankTables)
	if err != nil {
		return err
	}
	defer postgres.Close(bank1)
	bank2, err := postgres.Open(ctx, cmp.Or(*bank2URL, postgres.URL()), "2pc_bank2", bankTables)
	if err != nil {
		return err
	}
	defer postgres.Close(bank2)
	p, err := newPayments("demo_payments", bank1, bank2, 500*time.Millisecond)
	if err != nil {
		return err
	}
	go p.coordinator.Run(ctx, 700*time.Millisecond)
	return kit.Serve(ctx, *listen, p.routes())
}

func (p payments) routes() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("POST /transfers", kit.Handler(p.transfer))
	for name, db := range p.banks {
		mux.Handle("GET /"+name, kit.Handler(func(r *http.Request) (any, error) {
			var s statement
			err := db.QueryRow(r.Context(), `SELECT balance,
				(SELECT json_object_agg(transfer, change) FROM entries) FROM account`).
				Scan(&s.Balance, &s.Entries)
			return s, err
		}))
	}
	return mux
}

func (p payments) transfer(r *http.Request) (any, error) {
	t, err := kit.Body[transfer](r)
	if err != nil {
		return nil, err
	}
	work := twophase.Work{"bank1": book(t.ID, -t.Amount), "bank2": book(t.ID, t.Amount)}
	if *twoCommits {
		return committed, p.commitTwice(r.Context(), work)
	}
	err = p.coordinator.Do(r.Context(), work)
	if err == nil {
		return committed, nil
	}
	slog.Warn("not known to be committed", "transfer", t.ID, "err", err)
	if errors.Is(err, twophase.ErrUnknown) {
		return unknown, nil
	}
	return aborted, nil
}

func book(id string, change int) func(context.Context, pgx.Tx) error {
	return func(ctx context.Context, tx pgx.Tx) error {
		_, err := tx.Exec(ctx, `WITH entry AS (INSERT INTO entries VALUES ($1, $2))
			UPDATE account SET balance = balance + $2`, id, change)
		return err
	}
}

// commitTwice is the mistake. It commits only when the work has succeeded in both banks, but
// whatever fails between the two commits leaves half a transfer.
func (p payments) commitTwice(ctx context.Context, work twophase.Work) error {
	return pgx.BeginFunc(ctx, p.banks["bank2"], func(tx2 pgx.Tx) error {
		return pgx.BeginFunc(ctx, p.banks["bank1"], func(tx1 pgx.Tx) error {
			if err := work["bank1"](ctx, tx1); err != nil {
				return err
			}
			return work["bank2"](ctx, tx2)
		})
	})
}
