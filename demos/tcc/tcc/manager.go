// Package tcc changes several services together: each first reserves (try), and then all confirm
// or all cancel.
//
// A Manager keeps its decisions in PostgreSQL, and repeats them until all have heard. Its calls
// can come twice, alone or too late, so each participant guards them with a Barrier.
package tcc

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// Table is what the manager's database needs. It holds only unfinished transactions.
const Table = `CREATE TABLE tcc_transactions (
	id       text        PRIMARY KEY,
	branches jsonb       NOT NULL,
	decision text        CHECK (decision IN ('confirm', 'cancel')),
	due      timestamptz NOT NULL
);` + waitForDisk + `
CREATE TRIGGER durable BEFORE INSERT OR UPDATE ON tcc_transactions
WHEN (current_setting('synchronous_commit') = 'off') EXECUTE FUNCTION wait_for_disk();`

// waitForDisk overrides synchronous_commit = off for one transaction. The tables call it in a
// trigger, because with that setting a crash can undo a commit that others have heard of.
// A manager that forgets its decision cancels one branch after it has confirmed another.
const waitForDisk = `
CREATE OR REPLACE FUNCTION wait_for_disk() RETURNS trigger LANGUAGE plpgsql AS
$$ BEGIN SET LOCAL synchronous_commit = on; RETURN NULL; END $$;`

const batchSize = 20

// A Phase is one of the three calls.
type Phase string

const (
	Try     Phase = "try"
	Confirm Phase = "confirm"
	Cancel  Phase = "cancel"
)

// ErrUnknown says that the decision to confirm may or may not be stored. Run settles it either way.
var ErrUnknown = errors.New("the outcome is unknown")

// A Branch is one participant's part of a transaction.
type Branch struct {
	ID          string          `json:"id"` // is set by the manager, for the participant's Barrier
	Participant string          `json:"participant"`
	Payload     json.RawMessage `json:"payload"`
}

// A Caller sends a call to the branch's participant. It returns nil only if that has committed.
type Caller func(ctx context.Context, phase Phase, branch Branch) error

// A Manager runs transactions. Several may share one table.
type Manager struct {
	db      *pgxpool.Pool
	call    Caller
	timeout time.Duration
}

// NewManager makes a manager. The timeout is for all the tries of a transaction together, and for
// each later round of calls.
func NewManager(db *pgxpool.Pool, call Caller, timeout time.Duration) (*Manager, error) {
	if db == nil || call == nil || timeout <= 0 {
		return nil, errors.New("tcc: a manager needs a database, a caller and a positive timeout")
	}
	return &Manager{db, call, timeout}, nil
}

type transaction struct {
	ID       string
	Branches []Branch
	Decision Phase
}

// Do returns nil if the transaction is confirmed, though a participant that is down hears of it
// only later. Any error but ErrUnknown means that it is, or will be, cancelled.
func (m *Manager) Do(ctx context.Context, branches ...Branch) error {
	t := transaction{ID: rand.Text(), Branches: []Branch{}, Decision: Cancel}
	for i, branch := range branches {
		branch.ID = fmt.Sprintf("%s.%d", t.ID, i+1)
		t.Branches = append(t.Branches, branch)
	}
	trying, cancel := context.WithTimeout(ctx, m.timeout)
	defer cancel()
	// Register first, so that the table knows of each reservation that may exist.
	const insert = "INSERT INTO tcc_transactions VALUES ($1, $2, NULL, now() + $3::interval)"
	if _, err := m.db.Exec(trying, insert, t.ID, t.Branches, 2*m.timeout); err != nil {
		return fmt.Errorf("register transaction %s: %w", t.ID, err)
	}
	err := m.callAll(trying, Try, t.Branches)

	// Something may be reserved now, so go on even if the caller has gone.
	ctx = context.WithoutCancel(ctx)
	// A cancel need not be stored: without a decision, Run cancels too.
	if err == nil {
		if err := m.decideToConfirm(ctx, t.ID); err != nil {
			return err
		}
		t.Decision = Confirm
	}
	m.finish(ctx, t)
	return err
}

// decideToConfirm fails if we were so slow that Run has cancelled: the first decision stands.
func (m *Manager) decideToConfirm(ctx context.Context, id string) error {
	ctx, cancel := context.WithTimeout(ctx, m.timeout)
	defer cancel()
	tag, err := m.db.Exec(ctx, `UPDATE tcc_transactions SET decision = 'confirm'
		WHERE id = $1 AND decision IS NULL`, id)
	if err != nil {
		return fmt.Errorf("transaction %s: %w: %w", id, ErrUnknown, err)
	}
	if tag.RowsAffected() == 0 {
		return fmt.Errorf("transaction %s took too long, and was cancelled", id)
	}
	return nil
}

// finish tells all branches the decision, and forgets the transaction once all have answered.
func (m *Manager) finish(ctx context.Context, t transaction) {
	ctx, cancel := context.WithTimeout(ctx, m.timeout)
	defer cancel()
	err := m.callAll(ctx, t.Decision, t.Branches)
	if err == nil {
		_, err = m.db.Exec(ctx, "DELETE FROM tcc_transactions WHERE id = $1", t.ID)
	}
	if err != nil {
		slog.Warn("a transaction is unfinished, and will be repeated", "id", t.ID, "err", err)
	}
}

func (m *Manager) callAll(ctx context.Context, phase Phase, branches []Branch) error {
	errs := make([]error, len(branches))
	var calls sync.WaitGroup
	for i, branch := range branches {
		calls.Go(func() {
			if err := m.call(ctx, phase, branch); err != nil {
				errs[i] = fmt.Errorf("%s at %s: %w", phase, branch.Participant, err)
			}
		})
	}
	calls.Wait()
	return errors.Join(errs...)
}

// Recover takes a batch of overdue transactions, cancels those without a decision, and repeats
// their calls. It returns how many it has taken.
func (m *Manager) Recover(ctx context.Context) (int, error) {
	claiming, cancel := context.WithTimeout(ctx, m.timeout)
	defer cancel()
	rows, _ := m.db.Query(claiming, `UPDATE tcc_transactions
		SET decision = coalesce(decision, 'cancel'), due = now() + $1::interval
		WHERE id IN (
			SELECT id FROM tcc_transactions WHERE due <= now()
			ORDER BY due LIMIT $2 FOR UPDATE SKIP LOCKED
		) RETURNING id, branches, decision`, m.timeout, batchSize)
	overdue, err := pgx.CollectRows(rows, pgx.RowToStructByPos[transaction])
	if err != nil {
		return 0, fmt.Errorf("claim overdue transactions: %w", err)
	}
	var batch sync.WaitGroup
	for _, t := range overdue {
		batch.Go(func() { m.finish(ctx, t) })
	}
	batch.Wait()
	return len(overdue), nil
}

// Run recovers until ctx ends. When it has caught up, it waits for the interval.
func (m *Manager) Run(ctx context.Context, interval time.Duration) {
	for ctx.Err() == nil {
		taken, err := m.Recover(ctx)
		if err != nil && ctx.Err() == nil {
			slog.Warn("cannot recover", "err", err)
		}
		if taken < batchSize {
			select {
			case <-ctx.Done():
			case <-time.After(interval):
			}
		}
	}
}
