// Package postgres connects a demo to the PostgreSQL that DATABASE_URL names. Each demo keeps its
// tables in a schema of its own, so it touches nothing else in that database.
package postgres

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

const (
	attemptTimeout = 2 * time.Second
	scratchTimeout = 5 * time.Second
)

// URL is DATABASE_URL, or else the usual address on this machine.
func URL() string {
	return cmp.Or(os.Getenv("DATABASE_URL"), "postgres://postgres@localhost:5432/postgres")
}

// Open returns a pool that looks for tables in the schema demo_NAME, and makes that schema with
// these tables unless it exists. While the server is away it keeps trying, until ctx ends: a
// service that starts during an outage should not need another start.
func Open(ctx context.Context, url, name, tables string) (*pgxpool.Pool, error) {
	config, err := pgxpool.ParseConfig(url)
	if err != nil {
		return nil, fmt.Errorf("the address of PostgreSQL is not valid: %w", err)
	}
	config.ConnConfig.RuntimeParams["search_path"] = schema(name)
	// The pool goes on connecting when a caller gives up, and that takes one of its places.
	config.ConnConfig.ConnectTimeout = time.Second
	db, err := pgxpool.NewWithConfig(ctx, config)
	if err != nil {
		return nil, err
	}
	const cure = "Start it as demos/README.md says, or set DATABASE_URL"
	for attempt := 1; ; attempt++ {
		err := makeTables(ctx, db, name, tables)
		if err == nil {
			return db, nil
		}
		if ctx.Err() != nil || isPermanent(err) {
			Close(db)
			err = errors.Join(ctx.Err(), err)
			return nil, fmt.Errorf("cannot use PostgreSQL: %w\n%s", err, cure)
		}
		if attempt == 1 {
			slog.Warn("waiting for PostgreSQL. "+cure, "err", err)
		}
		time.Sleep(200 * time.Millisecond)
	}
}

func makeTables(ctx context.Context, db *pgxpool.Pool, name, tables string) error {
	ctx, cancel := context.WithTimeout(ctx, attemptTimeout)
	defer cancel()
	// One message is one transaction, so an instance that dies here leaves no lock behind.
	_, err := db.Exec(ctx, fmt.Sprintf(`DO $tables$ BEGIN
		CREATE SCHEMA %s; %s;
		EXCEPTION WHEN duplicate_schema OR unique_violation THEN NULL;
		END $tables$`, schema(name), strings.TrimRight(tables, "; \t\n")))
	return err
}

// isPermanent reports whether the server has refused the login (class 28), the database's name
// (3D) or the SQL (42). Waiting cures none of these.
func isPermanent(err error) bool {
	refusal, ok := errors.AsType[*pgconn.PgError](err)
	return ok && slices.Contains([]string{"28", "3D", "42"}, refusal.Code[:2])
}

// Scratch is Open for a tour or a test: the schema is new, and drop removes it. It gives up on a
// server that does not answer within a few seconds.
func Scratch(ctx context.Context, tables string) (db *pgxpool.Pool, drop func(), err error) {
	name := "scratch_" + strings.ToLower(rand.Text())
	opening, cancel := context.WithTimeout(ctx, scratchTimeout)
	defer cancel()
	if db, err = Open(opening, URL(), name, tables); err != nil {
		return nil, nil, err
	}
	return db, func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), scratchTimeout)
		defer cancel()
		if _, err := db.Exec(ctx, "DROP SCHEMA "+schema(name)+" CASCADE"); err != nil {
			slog.Warn("cannot drop the schema", "schema", schema(name), "err", err)
		}
		Close(db)
	}, nil
}

// Close closes the pool. That can take many seconds if the server is silent, and a program that
// is told to stop has less time, so Close waits only for a moment.
func Close(db *pgxpool.Pool) {
	closed := make(chan struct{})
	go func() {
		db.Close()
		close(closed)
	}()
	select {
	case <-closed:
	case <-time.After(200 * time.Millisecond):
	}
}

func schema(name string) string {
	return pgx.Identifier{"demo_" + name}.Sanitize()
}
