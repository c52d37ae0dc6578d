package twophase

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
)

// Run recovers at each interval until ctx ends. Once at the start would not be enough, because a
// PREPARE that the network has delayed can arrive at any time.
func (c *Coordinator) Run(ctx context.Context, interval time.Duration) {
	for ctx.Err() == nil {
		if err := c.Recover(ctx); err != nil && ctx.Err() == nil {
			slog.Warn("the recovery is incomplete", "err", err)
		}
		select {
		case <-ctx.Done():
		case <-time.After(interval):
		}
	}
}

// Recover finishes the transactions that failures have left behind, and cleans the log. It is safe
// while other transactions and other recoveries run.
func (c *Coordinator) Recover(ctx context.Context) error {
	committed, err := c.abortOverdue(ctx)
	if err != nil {
		return fmt.Errorf("abort overdue transactions: %w", err)
	}
	// A participant that is down must not keep the rows of the others locked.
	names := slices.Sorted(maps.Keys(c.config.Participants))
	for _, name := range names {
		err = errors.Join(err, c.resolve(ctx, name))
	}
	if err != nil || len(committed) == 0 {
		return err
	}
	// These were prepared everywhere before we looked, so now they are committed everywhere.
	// A transaction with a participant that we do not know yet is left to an instance that does.
	ctx, cancel := context.WithTimeout(ctx, c.config.Timeout)
	defer cancel()
	const forget = "DELETE FROM decisions WHERE id = ANY($1) AND participants <@ $2"
	if _, err := c.config.Log.Exec(ctx, forget, committed, names); err != nil {
		return fmt.Errorf("forget finished transactions: %w", err)
	}
	return nil
}

// abortOverdue deletes the rows that are undecided for too long, and returns the committed ones.
func (c *Coordinator) abortOverdue(ctx context.Context) (committed []string, err error) {
	ctx, cancel := context.WithTimeout(ctx, c.config.Timeout)
	defer cancel()
	rows, _ := c.config.Log.Query(ctx, `WITH aborted AS (
		DELETE FROM decisions WHERE NOT committed AND started < now() - $1::interval
	) SELECT id FROM decisions WHERE committed`, c.config.Timeout)
	return pgx.CollectRows(rows, pgx.RowTo[string])
}

// resolve finishes each prepared transaction of one participant, as the log says.
func (c *Coordinator) resolve(ctx context.Context, name string) error {
	ctx, cancel := context.WithTimeout(ctx, c.config.Timeout)
	defer cancel()
	rows, _ := c.config.Participants[name].Query(ctx, `SELECT substr(gid, length($1) + 1)
		FROM pg_prepared_xacts WHERE starts_with(gid, $1)`, c.prefix(name))
	ids, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		return fmt.Errorf("list what %s has prepared: %w", name, err)
	}
	ids = slices.DeleteFunc(ids, func(id string) bool { return !validName.MatchString(id) })
	var failures []error
	for _, id := range ids {
		// Read the log after the list. In the other order a new transaction would seem aborted.
		var committed bool
		const query = "SELECT committed FROM decisions WHERE id = $1"
		err := c.config.Log.QueryRow(ctx, query, id).Scan(&committed)
		isAborted := errors.Is(err, pgx.ErrNoRows)
		if isAborted || committed {
			err = c.finish(ctx, name, id, committed)
		}
		if err != nil {
			failures = append(failures, fmt.Errorf("resolve %s: %w", id, err))
		}
	}
	return errors.Join(failures...)
}
