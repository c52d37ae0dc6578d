package saga

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
)

// Table is what the orchestrator's database needs.
const Table = `CREATE TABLE sagas (
	id      text        PRIMARY KEY CHECK (id <> ''),
	steps   text[]      NOT NULL,
	input   jsonb       NOT NULL,
	status  text        NOT NULL DEFAULT 'running',
	step    int         NOT NULL DEFAULT 0,
	started timestamptz NOT NULL,
	claimed timestamptz NOT NULL DEFAULT now()
);
CREATE INDEX ON sagas (claimed) WHERE status IN ('running', 'undoing');` + waitForDisk + `
CREATE TRIGGER durable BEFORE INSERT OR UPDATE ON sagas
WHEN (current_setting('synchronous_commit') = 'off') EXECUTE FUNCTION wait_for_disk();`

// waitForDisk overrides synchronous_commit = off for one transaction. The tables call it in a
// trigger, because with that setting a crash can undo a commit that others have heard of.
// No worker would undo the steps of a saga that the database has forgotten.
const waitForDisk = `
CREATE OR REPLACE FUNCTION wait_for_disk() RETURNS trigger LANGUAGE plpgsql AS
$$ BEGIN SET LOCAL synchronous_commit = on; RETURN NULL; END $$;`

const batchSize = 10

// ErrIDReused says that a saga with this id has been started with other steps or input.
var ErrIDReused = errors.New("the id belongs to another saga")

// Start saves a new saga, which will then end even if the caller crashes. With the same id and
// input it changes nothing, so a request that starts a saga can be repeated.
func (o *Orchestrator) Start(ctx context.Context, id string, input any) error {
	encoded, err := json.Marshal(input)
	if err != nil {
		return fmt.Errorf("encode the input of saga %s: %w", id, err)
	}
	ctx, cancel := context.WithTimeout(ctx, o.config.Timeout)
	defer cancel()
	// The update changes nothing, but counts as a row if the saga is the same.
	tag, err := o.db.Exec(ctx, `INSERT INTO sagas (id, steps, input, started)
		VALUES ($1, $2, $3, $4) ON CONFLICT (id) DO UPDATE SET input = sagas.input
		WHERE sagas.steps = excluded.steps AND sagas.input = excluded.input`,
		id, o.names, encoded, time.Now())
	if err == nil && tag.RowsAffected() == 0 {
		err = ErrIDReused
	}
	if err != nil {
		return fmt.Errorf("start saga %s: %w", id, err)
	}
	return nil
}

type row struct {
	position
	input   []byte
	started time.Time
}

func (o *Orchestrator) load(ctx context.Context, id string) (row, error) {
	ctx, cancel := context.WithTimeout(ctx, o.config.Timeout)
	defer cancel()
	var r row
	var names []string
	const query = "SELECT status, step, steps, input, started FROM sagas WHERE id = $1"
	err := o.db.QueryRow(ctx, query, id).Scan(&r.status, &r.step, &names, &r.input, &r.started)
	if err != nil {
		return r, fmt.Errorf("load saga %s: %w", id, err)
	}
	// In another list, the step's number would mean another step.
	if !slices.Equal(names, o.names) || r.status == Undoing && r.step >= o.pivot {
		return r, fmt.Errorf("saga %s was started with other steps: %q", id, names)
	}
	return r, nil
}

// save moves a saga only if it is still where this worker found it. Otherwise a slow worker could
// go forward after another has turned back. No position comes twice, so it needs no version.
func (o *Orchestrator) save(ctx context.Context, id string, from, to position) error {
	ctx, cancel := context.WithTimeout(ctx, o.config.Timeout)
	defer cancel()
	tag, err := o.db.Exec(ctx, `UPDATE sagas SET status = $4, step = $5, claimed = now()
		WHERE id = $1 AND status = $2 AND step = $3`,
		id, from.status, from.step, to.status, to.step)
	if err == nil && tag.RowsAffected() == 0 {
		err = errors.New("another worker has moved it")
	}
	if err != nil {
		return fmt.Errorf("save saga %s: %w", id, err)
	}
	return nil
}

// claim picks sagas that nobody has touched for a while. That only saves double work: it is save
// that makes two workers on one saga safe.
func (o *Orchestrator) claim(ctx context.Context) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, o.config.Timeout)
	defer cancel()
	rows, _ := o.db.Query(ctx, `UPDATE sagas SET claimed = now() WHERE id IN (
		SELECT id FROM sagas
		WHERE status IN ('running', 'undoing') AND steps = $3 AND claimed <= now() - $1::interval
		ORDER BY claimed LIMIT $2 FOR UPDATE SKIP LOCKED
	) RETURNING id`, o.config.Retry, batchSize, o.names)
	return pgx.CollectRows(rows, pgx.RowTo[string])
}

// Run is the worker: it resumes the unfinished sagas that have its steps, until ctx ends.
func (o *Orchestrator) Run(ctx context.Context) {
	for ctx.Err() == nil {
		ids, err := o.claim(ctx)
		if err != nil && ctx.Err() == nil {
			slog.Warn("cannot look for unfinished sagas", "err", err)
		}
		var batch sync.WaitGroup
		for _, id := range ids {
			batch.Go(func() {
				if _, err := o.Resume(ctx, id); err != nil && ctx.Err() == nil {
					slog.Warn("a saga is still unfinished", "err", err)
				}
			})
		}
		batch.Wait()
		if len(ids) < batchSize {
			select {
			case <-ctx.Done():
			case <-time.After(o.config.Retry):
			}
		}
	}
}
