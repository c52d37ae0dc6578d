package tcc

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// BarrierTable is what a participant's database needs. Delete a row only when no call of its
// branch can still arrive.
const BarrierTable = `CREATE TABLE tcc_barrier (
	branch  text        PRIMARY KEY CHECK (branch <> ''),
	state   text        NOT NULL CHECK (state IN ('reserved', 'confirmed', 'cancelled')),
	created timestamptz NOT NULL DEFAULT now()
);` + waitForDisk + `
CREATE TRIGGER durable BEFORE INSERT OR UPDATE ON tcc_barrier
WHEN (current_setting('synchronous_commit') = 'off') EXECUTE FUNCTION wait_for_disk();`

// ErrCancelled is the answer to a try that comes after its cancel.
var ErrCancelled = errors.New("the branch is cancelled")

// Of two calls that insert the same row at once, the second waits until the first has ended.
const insertState = "INSERT INTO tcc_barrier VALUES ($1, $2) ON CONFLICT DO NOTHING"

// A Barrier makes the repeated, empty and late calls of one branch harmless. Each method commits
// the branch's row together with the changes of its function.
type Barrier struct {
	DB     *pgxpool.Pool
	Branch string
}

// Try calls reserve, unless the branch is known. reserve must make every check that could refuse.
func (b Barrier) Try(ctx context.Context, reserve func(pgx.Tx) error) error {
	return pgx.BeginFunc(ctx, b.DB, func(tx pgx.Tx) error {
		tag, err := tx.Exec(ctx, insertState, b.Branch, "reserved")
		if err != nil {
			return err
		}
		if tag.RowsAffected() == 1 {
			return reserve(tx)
		}
		state, err := b.state(ctx, tx)
		if state == "cancelled" {
			return ErrCancelled
		}
		return err
	})
}

// Confirm calls use once, for a branch that is reserved.
func (b Barrier) Confirm(ctx context.Context, use func(pgx.Tx) error) error {
	return pgx.BeginFunc(ctx, b.DB, func(tx pgx.Tx) error {
		return b.end(ctx, tx, "confirmed", use)
	})
}

// Cancel calls release once if the branch is reserved. It succeeds without a try too.
func (b Barrier) Cancel(ctx context.Context, release func(pgx.Tx) error) error {
	return pgx.BeginFunc(ctx, b.DB, func(tx pgx.Tx) error {
		// An empty cancel leaves a row, because its try may still be on its way.
		tag, err := tx.Exec(ctx, insertState, b.Branch, "cancelled")
		if err != nil || tag.RowsAffected() == 1 {
			return err
		}
		return b.end(ctx, tx, "cancelled", release)
	})
}

// end calls apply only if it is this call that ends the reservation.
func (b Barrier) end(ctx context.Context, tx pgx.Tx, want string, apply func(pgx.Tx) error) error {
	const update = "UPDATE tcc_barrier SET state = $2 WHERE branch = $1 AND state = 'reserved'"
	tag, err := tx.Exec(ctx, update, b.Branch, want)
	if err != nil {
		return err
	}
	if tag.RowsAffected() == 1 {
		return apply(tx)
	}
	state, err := b.state(ctx, tx)
	if err == nil && state != want {
		return fmt.Errorf("branch %s is %s, and cannot be %s", b.Branch, state, want)
	}
	return err
}

func (b Barrier) state(ctx context.Context, tx pgx.Tx) (state string, err error) {
	const query = "SELECT state FROM tcc_barrier WHERE branch = $1"
	if err := tx.QueryRow(ctx, query, b.Branch).Scan(&state); err != nil {
		return "", fmt.Errorf("read branch %s: %w", b.Branch, err)
	}
	return state, nil
}
