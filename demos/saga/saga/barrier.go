package saga

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// BarrierTable is what a participant's database needs. Delete a row only when no call of its
// saga can still arrive.
const BarrierTable = `CREATE TABLE saga_barrier (
	saga    text        CHECK (saga <> ''),
	step    text        CHECK (step <> ''),
	state   text        NOT NULL CHECK (state IN ('done', 'refused', 'undone')),
	created timestamptz NOT NULL DEFAULT now(),
	PRIMARY KEY (saga, step)
);` + waitForDisk + `
CREATE TRIGGER durable BEFORE INSERT OR UPDATE ON saga_barrier
WHEN (current_setting('synchronous_commit') = 'off') EXECUTE FUNCTION wait_for_disk();`

// Of two calls that insert the same row at once, the second waits until the first has ended.
const insertState = "INSERT INTO saga_barrier VALUES ($1, $2, $3) ON CONFLICT DO NOTHING"

// A Barrier makes the repeated, empty and late calls of one step of one saga harmless.
type Barrier struct {
	DB   *pgxpool.Pool
	Saga string
	Step string
}

// Do calls apply, unless the step has been done, refused or undone before. If apply returns
// ErrRefused, its changes are rolled back, and each later copy of the call is refused too.
func (b Barrier) Do(ctx context.Context, apply func(pgx.Tx) error) error {
	state := "done"
	err := pgx.BeginFunc(ctx, b.DB, func(tx pgx.Tx) error {
		tag, err := tx.Exec(ctx, insertState, b.Saga, b.Step, state)
		if err != nil {
			return err
		}
		if tag.RowsAffected() == 0 {
			const query = "SELECT state FROM saga_barrier WHERE saga = $1 AND step = $2"
			return tx.QueryRow(ctx, query, b.Saga, b.Step).Scan(&state)
		}
		// The inner transaction is a savepoint, so the row outlasts a refusal.
		if err := pgx.BeginFunc(ctx, tx, apply); !errors.Is(err, ErrRefused) {
			return err
		}
		state = "refused"
		const refuse = "UPDATE saga_barrier SET state = 'refused' WHERE saga = $1 AND step = $2"
		_, err = tx.Exec(ctx, refuse, b.Saga, b.Step)
		return err
	})
	if err != nil {
		return fmt.Errorf("do %s of %s: %w", b.Step, b.Saga, err)
	}
	if state != "done" {
		return ErrRefused
	}
	return nil
}

// Undo calls revert once if the step has been done. If the step has not come yet, Undo only
// leaves a row, at which it will be refused.
func (b Barrier) Undo(ctx context.Context, revert func(pgx.Tx) error) error {
	err := pgx.BeginFunc(ctx, b.DB, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, insertState, b.Saga, b.Step, "undone"); err != nil {
			return err
		}
		tag, err := tx.Exec(ctx, `UPDATE saga_barrier SET state = 'undone'
			WHERE saga = $1 AND step = $2 AND state = 'done'`, b.Saga, b.Step)
		if err != nil || tag.RowsAffected() == 0 {
			return err
		}
		return revert(tx)
	})
	if err != nil {
		return fmt.Errorf("undo %s of %s: %w", b.Step, b.Saga, err)
	}
	return nil
}
