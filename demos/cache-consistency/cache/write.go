package cache

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"github.com/jackc/pgx/v5"
)

// Table is what the database needs: an outbox of the keys that must still be deleted from Redis.
const Table = `CREATE TABLE stale_keys (
	id  bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	key text NOT NULL
);` + waitForDisk + `
CREATE TRIGGER durable BEFORE INSERT ON stale_keys
WHEN (current_setting('synchronous_commit') = 'off') EXECUTE FUNCTION wait_for_disk();`

// waitForDisk overrides synchronous_commit = off for one transaction. The tables call it in a
// trigger, because with that setting a crash can undo a commit that others have heard of.
// The cache could then keep a value that the database has forgotten.
const waitForDisk = `
CREATE OR REPLACE FUNCTION wait_for_disk() RETURNS trigger LANGUAGE plpgsql AS
$$ BEGIN SET LOCAL synchronous_commit = on; RETURN NULL; END $$;`

const batchSize = 100

// Write commits a change, and then deletes the copy under the key. After an error the change may
// have been committed all the same, and Flush then deletes the copy.
func (c *Cache) Write(ctx context.Context, key string, change func(pgx.Tx) error) error {
	var id int64
	err := pgx.BeginFunc(ctx, c.db, func(tx pgx.Tx) error {
		if err := change(tx); err != nil {
			return err
		}
		const note = "INSERT INTO stale_keys (key) VALUES ($1) RETURNING id"
		return tx.QueryRow(ctx, note, key).Scan(&id)
	})
	if err != nil {
		return fmt.Errorf("write %s: %w", key, err)
	}
	// Before the commit, a reader would fill the gap with the old row.
	return c.invalidate(ctx, id, key)
}

// invalidate forgets the key only when Redis has confirmed the delete.
func (c *Cache) invalidate(ctx context.Context, id int64, key string) error {
	if err := c.redis.Del(ctx, key).Err(); err != nil {
		return fmt.Errorf("delete the copy of %s: %w", key, err)
	}
	if _, err := c.db.Exec(ctx, "DELETE FROM stale_keys WHERE id = $1", id); err != nil {
		return fmt.Errorf("note that the copy of %s is deleted: %w", key, err)
	}
	return nil
}

// Flush makes the deletes that writers have not finished, until none is left. A delete too many
// costs only a miss, so several may run at once.
func (c *Cache) Flush(ctx context.Context) error {
	type staleKey struct {
		ID  int64
		Key string
	}
	for {
		rows, _ := c.db.Query(ctx, "SELECT id, key FROM stale_keys ORDER BY id LIMIT $1", batchSize)
		batch, err := pgx.CollectRows(rows, pgx.RowToStructByPos[staleKey])
		if err != nil {
			return fmt.Errorf("read the stale keys: %w", err)
		}
		for _, stale := range batch {
			if err := c.invalidate(ctx, stale.ID, stale.Key); err != nil {
				return err
			}
		}
		if len(batch) < batchSize {
			return nil
		}
	}
}

// Run flushes until ctx ends, and waits for the interval before each flush. The timeout ends one
// that hangs.
func (c *Cache) Run(ctx context.Context, interval, timeout time.Duration) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(interval):
		}
		round, cancel := context.WithTimeout(ctx, timeout)
		err := c.Flush(round)
		cancel()
		if err != nil && ctx.Err() == nil {
			slog.Warn("stale keys will be deleted later", "err", err)
		}
	}
}
