// Package outbox publishes an event if, and only if, a transaction in PostgreSQL commits.
//
// The transaction stores the event with Add, and a Relay publishes it afterwards. An event can be
// published more than once, so its consumer applies it with Receive.
package outbox

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// Table is what the producer's database needs.
const Table = `CREATE TABLE outbox (
	position bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	id       uuid   NOT NULL DEFAULT gen_random_uuid(),
	key      text   NOT NULL,
	payload  jsonb  NOT NULL
);` + waitForDisk + `
CREATE TRIGGER durable BEFORE INSERT ON outbox
WHEN (current_setting('synchronous_commit') = 'off') EXECUTE FUNCTION wait_for_disk();`

// waitForDisk overrides synchronous_commit = off for one transaction. The tables call it in a
// trigger, because with that setting a crash can undo a commit that others have heard of.
// The relay could then publish an order that the database forgets.
const waitForDisk = `
CREATE OR REPLACE FUNCTION wait_for_disk() RETURNS trigger LANGUAGE plpgsql AS
$$ BEGIN SET LOCAL synchronous_commit = on; RETURN NULL; END $$;`

const batchSize = 100

// An Event is a fact that other services must hear of.
type Event struct {
	ID      string          `json:"id"`  // is the same in each delivery of the event
	Key     string          `json:"key"` // such as the order's id; a broker partitions by it
	Payload json.RawMessage `json:"payload"`
}

// Add stores an event in the transaction that makes the change. Call it after you have changed
// the row that the key names: the lock on that row keeps the events of one key in order.
func Add(ctx context.Context, tx pgx.Tx, key string, payload any) error {
	encoded, err := json.Marshal(payload)
	if err != nil {
		return fmt.Errorf("encode an event of %s: %w", key, err)
	}
	_, err = tx.Exec(ctx, "INSERT INTO outbox (key, payload) VALUES ($1, $2)", key, encoded)
	if err != nil {
		return fmt.Errorf("store an event of %s: %w", key, err)
	}
	return nil
}

// A Relay moves events from the outbox to a broker or a consumer. Several may run at once: that
// causes more duplicates, but the first delivery of each event still comes in order.
type Relay struct {
	DB *pgxpool.Pool
	// Publish returns nil only when the receiver has stored the event durably.
	Publish func(ctx context.Context, event Event) error
}

// Flush publishes the oldest events, and returns how many. It stops at the first error, so that
// no event overtakes the one that has failed.
func (r Relay) Flush(ctx context.Context) (int, error) {
	// The relay keeps no cursor. Positions are drawn before the commit, so a row with a lower one
	// can appear later, and a cursor would skip it.
	rows, _ := r.DB.Query(ctx,
		"SELECT position, id, key, payload FROM outbox ORDER BY position LIMIT $1", batchSize)
	type row struct {
		Position int64
		Event
	}
	batch, err := pgx.CollectRows(rows, pgx.RowToStructByName[row])
	if err != nil {
		return 0, fmt.Errorf("read the outbox: %w", err)
	}
	for done, row := range batch {
		if err := r.Publish(ctx, row.Event); err != nil {
			return done, fmt.Errorf("publish event %s: %w", row.ID, err)
		}
		// A crash here publishes the event again. In the other order it would lose the event.
		_, err := r.DB.Exec(ctx, "DELETE FROM outbox WHERE position = $1", row.Position)
		if err != nil {
			return done, fmt.Errorf("delete event %s: %w", row.ID, err)
		}
	}
	return len(batch), nil
}

// Run flushes until ctx ends. After a flush that has published nothing, it waits for the
// interval. The timeout ends a flush that hangs, and must be long enough for one event.
func (r Relay) Run(ctx context.Context, interval, timeout time.Duration) {
	for ctx.Err() == nil {
		round, cancel := context.WithTimeout(ctx, timeout)
		published, err := r.Flush(round)
		cancel()
		if published > 0 {
			continue
		}
		if err != nil && ctx.Err() == nil {
			slog.Warn("the relay will try again", "err", err)
		}
		select {
		case <-ctx.Done():
		case <-time.After(interval):
		}
	}
}
