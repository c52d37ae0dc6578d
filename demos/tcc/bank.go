package main

import (
	"context"
	"errors"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"demos/kit"
	"demos/kit/postgres"
	"demos/tcc/tcc"
)

// A bank has one account. An entry is a reservation until it is booked.
const bankTables = tcc.BarrierTable + `
CREATE TABLE account (free bigint NOT NULL, frozen bigint NOT NULL);
INSERT INTO account VALUES (100, 0);
CREATE TABLE entries (branch text PRIMARY KEY, transfer text, change bigint, booked boolean);`

// A try freezes money that is to leave. Money that is to come is added only by the confirm.
// Confirm and cancel take the amount from the entry, and not from their request.
const (
	reserve = `WITH entry AS (INSERT INTO entries VALUES ($1, $2, $3, false))
		UPDATE account SET free = free + least($3, 0), frozen = frozen - least($3, 0)
		WHERE free + $3 >= 0`
	book = `WITH entry AS (UPDATE entries SET booked = true WHERE branch = $1 RETURNING change)
		UPDATE account SET free = free + greatest(change, 0), frozen = frozen + least(change, 0)
		FROM entry`
	release = `WITH entry AS (DELETE FROM entries WHERE branch = $1 RETURNING change)
		UPDATE account SET free = free - least(change, 0), frozen = frozen + least(change, 0)
		FROM entry`
)

type entry struct {
	Transfer string `json:"transfer"`
	Change   int    `json:"change"`
}

type statement struct {
	Free      int     `json:"free"`
	Frozen    int     `json:"frozen"`
	Reserved  []entry `json:"reserved"`
	Booked    []entry `json:"booked"`
	LateTries int64   `json:"late_tries"` // since the bank's start
}

type bank struct {
	db        *pgxpool.Pool
	lateTries atomic.Int64
}

func runBank(ctx context.Context) error {
	db, err := postgres.Open(ctx, postgres.URL(), "tcc_"+*name, bankTables)
	if err != nil {
		return err
	}
	defer postgres.Close(db)
	return kit.Serve(ctx, *listen, (&bank{db: db}).routes())
}

func (b *bank) routes() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("POST /{phase}/{branch}", kit.Handler(func(r *http.Request) (any, error) {
		e, err := kit.Body[entry](r)
		if err != nil {
			return nil, err
		}
		// A participant may well go on after its caller has given up, as this one does.
		ctx, cancel := context.WithTimeout(context.WithoutCancel(r.Context()), time.Second)
		defer cancel()
		barrier := tcc.Barrier{DB: b.db, Branch: r.PathValue("branch")}
		switch tcc.Phase(r.PathValue("phase")) {
		case tcc.Try:
			return "reserved", b.try(ctx, barrier, e)
		case tcc.Confirm:
			return "confirmed", barrier.Confirm(ctx, execute(ctx, book, barrier.Branch))
		case tcc.Cancel:
			return "cancelled", b.cancel(ctx, barrier)
		}
		return nil, kit.Status(http.StatusNotFound, "choose among try, confirm and cancel")
	}))
	mux.Handle("GET /account", kit.Handler(func(r *http.Request) (any, error) {
		s := statement{LateTries: b.lateTries.Load()}
		err := b.db.QueryRow(r.Context(), `SELECT free, frozen,
			(SELECT json_agg(entries) FROM entries WHERE NOT booked),
			(SELECT json_agg(entries) FROM entries WHERE booked) FROM account`).
			Scan(&s.Free, &s.Frozen, &s.Reserved, &s.Booked)
		return s, err
	}))
	return mux
}

func (b *bank) try(ctx context.Context, barrier tcc.Barrier, e entry) error {
	err := barrier.Try(ctx, func(tx pgx.Tx) error {
		tag, err := tx.Exec(ctx, reserve, barrier.Branch, e.Transfer, e.Change)
		if err == nil && tag.RowsAffected() == 0 {
			return kit.Status(http.StatusConflict, "insufficient funds")
		}
		return err
	})
	if errors.Is(err, tcc.ErrCancelled) {
		b.lateTries.Add(1)
		return kit.Status(http.StatusConflict, "%v", err)
	}
	return err
}

func (b *bank) cancel(ctx context.Context, barrier tcc.Barrier) error {
	if *ignoreEmptyCancel {
		// The mistake: "nothing is reserved, so there is nothing to do". The try may yet come.
		var isReserved bool
		const query = "SELECT EXISTS (SELECT FROM entries WHERE branch = $1)"
		err := b.db.QueryRow(ctx, query, barrier.Branch).Scan(&isReserved)
		if err != nil || !isReserved {
			return err
		}
	}
	return barrier.Cancel(ctx, execute(ctx, release, barrier.Branch))
}

func execute(ctx context.Context, sql, branch string) func(pgx.Tx) error {
	return func(tx pgx.Tx) error {
		_, err := tx.Exec(ctx, sql, branch)
		return err
	}
}
