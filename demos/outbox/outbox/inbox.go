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
	consumer text CHECK (consumer <> ''),
	id       uuid,
	received timestamptz NOT NULL DEFAULT now(),
	PRIMARY KEY (consumer, id)
);` + waitForDisk + `
CREATE TRIGGER durable BEFORE INSERT ON inbox
WHEN (current_setting('synchronous_commit') = 'off') EXECUTE FUNCTION wait_for_disk();`

// Receive calls apply unless this consumer has applied the event before, and reports whether it
// did. The event's id and the changes of apply are committed together, or not at all. Each handler
// that must see the event needs a name of its own, which all its instances share.
func Receive(
	ctx context.Context, db *pgxpool.Pool, consumer string, event Event, apply func(pgx.Tx) error,
) (isNew bool, err error) {
	err = pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error {
		// A duplicate that comes at the same time waits here until the first has ended.
		const insert = "INSERT INTO inbox VALUES ($1, $2) ON CONFLICT DO NOTHING"
		tag, err := tx.Exec(ctx, insert, consumer, event.ID)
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
