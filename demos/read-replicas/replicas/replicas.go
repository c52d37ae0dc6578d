// Package replicas sends reads to PostgreSQL's standbys, without hiding a user's own writes.
//
// Write and Read return a position in the log. Keep the highest in the user's session, and pass
// it to the next Read, which then uses only a server that has reached it.
package replicas

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

var errBehind = errors.New("the server has not reached the position")

// A Router is safe for concurrent use.
type Router struct {
	primary  *pgxpool.Pool
	replicas []*pgxpool.Pool
	timeout  time.Duration
}

// New returns a router that gives each replica the timeout for a read, and then tries the next.
func New(primary *pgxpool.Pool, replicas []*pgxpool.Pool, timeout time.Duration) (*Router, error) {
	if primary == nil || slices.Contains(replicas, nil) || timeout <= 0 {
		return nil, errors.New("a router needs a pool for each server, and a timeout above zero")
	}
	return &Router{primary, slices.Clone(replicas), timeout}, nil
}

// Write commits a change on the primary, and returns a position that includes it. After an error
// the change may have been committed all the same.
func (r *Router) Write(ctx context.Context, change func(pgx.Tx) error) (Position, error) {
	conn, err := r.primary.Acquire(ctx)
	if err != nil {
		return 0, fmt.Errorf("connect to the primary: %w", err)
	}
	defer conn.Release()
	// With synchronous_commit off, the position could lie before the commit.
	const waitForDisk = `SELECT set_config('synchronous_commit', 'on', true)
		WHERE current_setting('synchronous_commit') = 'off'`
	err = pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error {
		if err := change(tx); err != nil {
			return err
		}
		_, err := tx.Exec(ctx, waitForDisk)
		return err
	})
	if err != nil {
		return 0, fmt.Errorf("write to the primary: %w", err)
	}
	// Inside the transaction, the position would lie before the record of the commit.
	return position(ctx, conn)
}

// A Query only reads. After any error it runs again on the next server, so it should report a
// missing row as a result, and overwrite the results of an earlier attempt.
type Query func(ctx context.Context, conn *pgx.Conn) error

// Read runs the query on a replica that has reached the session's position, or else on the
// primary. It returns the session's new position.
func (r *Router) Read(ctx context.Context, session Position, query Query) (Position, error) {
	for _, index := range rand.Perm(len(r.replicas)) {
		attempt, cancel := context.WithTimeout(ctx, r.timeout)
		reached, err := readAt(attempt, r.replicas[index], session, query)
		cancel()
		if err == nil {
			return reached, nil
		}
		if !errors.Is(err, errBehind) && ctx.Err() == nil {
			slog.Warn("a replica has failed", "replica", index, "err", err)
		}
	}
	// The primary has every confirmed write, so it needs no check.
	reached, err := readAt(ctx, r.primary, 0, query)
	if err != nil {
		return session, fmt.Errorf("read from the primary: %w", err)
	}
	return reached, nil
}

func readAt(ctx context.Context, db *pgxpool.Pool, needs Position, query Query) (Position, error) {
	// The check and the query share a connection, since a pool may lead to several servers.
	conn, err := db.Acquire(ctx)
	if err != nil {
		return 0, err
	}
	defer conn.Release()
	// The check is a statement of its own, so that the query takes its snapshot after it.
	if needs > 0 {
		reached, err := position(ctx, conn)
		if err != nil {
			return 0, err
		}
		if reached < needs {
			return 0, errBehind
		}
	}
	if err := query(ctx, conn.Conn()); err != nil {
		return 0, err
	}
	// The query may have seen later writes, which the session's next read must not lose.
	return position(ctx, conn)
}
