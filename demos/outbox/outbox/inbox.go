package outbox

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// InboxTable is what the consumer's database needs. Delete a row only when no relay can still
// deliver its event.
const InboxTable = `CREATE TABLE inbox (
	id       uuid PRIMARY KEY,
	received timestamptz NOT NULL DEFAULT now()
);`

// Receive calls apply unless the event has been applied before, and reports whether it did.
// The event's id and the changes of apply are committed together, or not at all.
func Receive(
	ctx context.Context, db *pgxpool.Pool, event Event, apply func(pgx.Tx) error,
) (isNew bool, err error) {
	err = pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error {
		// A duplicate that comes at the same time waits here until the first has ended.
		tag, err := tx.Exec(ctx, "INSERT INTO inbox VALUES ($1) ON CONFLICT DO NOTHING", event.ID)
		isNew = tag.RowsAffected() == 1
		if err != nil || !isNew {
			return err
		}
		return apply(tx)
	})
	if err != nil {
		return false, fmt.Errorf("receive event %s: %w", event.ID, err)
	}
	return isNew, nil
}
