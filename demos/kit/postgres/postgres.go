// Package postgres connects a demo to the PostgreSQL that DATABASE_URL names. Each demo keeps its
// tables in a schema of its own, so it touches nothing else in that database.
package postgres

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

const startTimeout = 3 * time.Second

// URL is DATABASE_URL, or else the usual address on this machine.
func URL() string {
	return cmp.Or(os.Getenv("DATABASE_URL"), "postgres://postgres@localhost:5432/postgres")
}

// Connect returns a pool that looks for tables in the schema demo_NAME. It writes nothing.
func Connect(ctx context.Context, url, name string) (*pgxpool.Pool, error) {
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
	if err := waitFor(ctx, db); err != nil {
		Close(db)
		const cure = "Start it as demos/README.md says, or set DATABASE_URL"
		return nil, fmt.Errorf("cannot reach PostgreSQL: %w\n%s", cmp.Or(ctx.Err(), err), cure)
	}
	return db, nil
}

// waitFor gives a server that is still starting a moment.
func waitFor(ctx context.Context, db *pgxpool.Pool) error {
	for giveUp := time.Now().Add(startTimeout); ; time.Sleep(200 * time.Millisecond) {
		attempt, cancel := context.WithTimeout(ctx, 2*time.Second)
		err := db.Ping(attempt)
		cancel()
		if err == nil || ctx.Err() != nil || time.Now().After(giveUp) {
			return err
		}
	}
}

// Open connects, and makes the schema demo_NAME with these tables unless it exists.
func Open(ctx context.Context, url, name, tables string) (*pgxpool.Pool, error) {
	db, err := Connect(ctx, url, name)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	// One message is one transaction, so an instance that dies here leaves no lock behind.
	_, err = db.Exec(ctx, fmt.Sprintf(`DO $tables$ BEGIN
		CREATE SCHEMA %s; %s;
		EXCEPTION WHEN duplicate_schema OR unique_violation THEN NULL;
		END $tables$`, schema(name), strings.TrimRight(tables, "; \t\n")))
	if err != nil {
		Close(db)
		return nil, fmt.Errorf("make the tables of %s: %w", name, err)
	}
	return db, nil
}

// Scratch is Open for a tour or a test: the schema is new, and drop removes it.
func Scratch(ctx context.Context, tables string) (db *pgxpool.Pool, drop func(), err error) {
	name := "scratch_" + strings.ToLower(rand.Text())
	if db, err = Open(ctx, URL(), name, tables); err != nil {
		return nil, nil, err
	}
	return db, func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), startTimeout)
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
