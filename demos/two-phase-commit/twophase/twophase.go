// Package twophase commits one transaction in several PostgreSQL databases, or in none.
//
// A transaction gets a row in the coordinator's log before anything is prepared. To commit is to
// mark that row, and to abort is to delete it, so only one of the two can happen. A prepared
// transaction without a row is aborted, however late it appears: that is presumed abort.
package twophase

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"regexp"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

// Table is the coordinator's log. It may be in the database of a participant.
const Table = `CREATE TABLE decisions (
	id           text        PRIMARY KEY,
	participants text[]      NOT NULL,
	committed    boolean     NOT NULL DEFAULT false,
	started      timestamptz NOT NULL DEFAULT now()
);` + waitForDisk + `
CREATE TRIGGER durable BEFORE INSERT OR UPDATE OR DELETE ON decisions
WHEN (current_setting('synchronous_commit') = 'off') EXECUTE FUNCTION wait_for_disk();`

// waitForDisk overrides synchronous_commit = off for one transaction. The tables call it in a
// trigger, because with that setting a crash can undo a commit that others have heard of.
// A log that forgets its decision aborts one participant after it has committed another.
const waitForDisk = `
CREATE OR REPLACE FUNCTION wait_for_disk() RETURNS trigger LANGUAGE plpgsql AS
$$ BEGIN SET LOCAL synchronous_commit = on; RETURN NULL; END $$;`

// ErrUnknown says that the decision may or may not be in the log. Recover settles it either way.
var ErrUnknown = errors.New("the outcome is unknown")

// Names become part of SQL statements, since PREPARE TRANSACTION takes no parameter.
var validName = regexp.MustCompile(`^[A-Za-z0-9_-]{1,64}$`)

// undefinedObject is PostgreSQL's code for a prepared transaction that does not exist.
const undefinedObject = "42704"

// Config must be the same in all instances that share a log, except while a participant is added.
type Config struct {
	// Name marks the prepared transactions of this log. No other log may use it.
	Name         string
	Log          *pgxpool.Pool
	Participants map[string]*pgxpool.Pool
	// Timeout limits each phase. Recover aborts a transaction that is undecided for longer.
	Timeout time.Duration
}

// A Coordinator runs transactions. Several may share one log.
type Coordinator struct {
	config Config
	// slots limits the calls of Do, each of which uses one connection at a time. Otherwise those
	// that wait for a prepared transaction's lock could take the connection that it needs to end.
	slots chan struct{}
}

// New checks the configuration.
func New(config Config) (*Coordinator, error) {
	if config.Log == nil || config.Timeout <= 0 || !validName.MatchString(config.Name) {
		return nil, fmt.Errorf("twophase: it needs a Log, a Timeout and a Name like %v", validName)
	}
	connections := config.Log.Stat().MaxConns()
	for name, db := range config.Participants {
		if db == nil || !validName.MatchString(name) {
			return nil, fmt.Errorf("twophase: %q needs a pool and a name like %v", name, validName)
		}
		connections = min(connections, db.Stat().MaxConns())
	}
	if connections < 2 {
		return nil, errors.New("twophase: each pool needs a connection for Do and one for Recover")
	}
	return &Coordinator{config, make(chan struct{}, connections-1)}, nil
}

// Work has a function for each participant that takes part. An error is a vote for abort.
type Work map[string]func(ctx context.Context, tx pgx.Tx) error

// Do returns nil if the transaction has committed, though a participant that is down hears of it
// only later. Any error but ErrUnknown means that the transaction will never commit.
func (c *Coordinator) Do(ctx context.Context, work Work) error {
	if len(work) == 0 {
		return nil
	}
	id := rand.Text()
	voting, cancel := context.WithTimeout(ctx, c.config.Timeout)
	defer cancel()
	select {
	case c.slots <- struct{}{}:
		defer func() { <-c.slots }()
	case <-voting.Done():
		return fmt.Errorf("wait for other transactions: %w", voting.Err())
	}
	asked, err := c.prepare(voting, id, work)

	// The participants hold locks now, so go on even if the caller has gone.
	ctx, cancel = context.WithTimeout(context.WithoutCancel(ctx), c.config.Timeout)
	defer cancel()
	if err == nil {
		err = c.decide(ctx, id)
	}
	if errors.Is(err, ErrUnknown) {
		return err // Either word to the participants could be the wrong one.
	}
	for _, name := range asked {
		if err := c.finish(ctx, name, id, err == nil); err != nil {
			slog.Warn("left to the recovery", "err", err)
		}
	}
	return err
}

// prepare is phase one. It returns the participants that may have prepared.
func (c *Coordinator) prepare(ctx context.Context, id string, work Work) ([]string, error) {
	// With one order for all, there is no deadlock between databases, which none of them would see.
	names := slices.Sorted(maps.Keys(work))
	const insert = "INSERT INTO decisions (id, participants) VALUES ($1, $2)"
	if _, err := c.config.Log.Exec(ctx, insert, id, names); err != nil {
		return nil, fmt.Errorf("begin transaction %s: %w", id, err)
	}
	for i, name := range names {
		db, ok := c.config.Participants[name]
		if !ok {
			return names[:i], fmt.Errorf("there is no participant %q", name)
		}
		// If a statement has failed, PREPARE answers ROLLBACK, which pgx turns into an error.
		options := pgx.TxOptions{CommitQuery: "PREPARE TRANSACTION '" + c.prefix(name) + id + "'"}
		err := pgx.BeginTxFunc(ctx, db, options, func(tx pgx.Tx) error {
			return work[name](ctx, tx)
		})
		if err != nil {
			return names[:i+1], fmt.Errorf("prepare %s: %w", name, err)
		}
	}
	return names, nil
}

// decide is the commit point. If we were so slow that Recover has aborted, it finds no row.
func (c *Coordinator) decide(ctx context.Context, id string) error {
	tag, err := c.config.Log.Exec(ctx, "UPDATE decisions SET committed = true WHERE id = $1", id)
	if err != nil {
		return fmt.Errorf("transaction %s: %w: %w", id, ErrUnknown, err)
	}
	if tag.RowsAffected() == 0 {
		return fmt.Errorf("transaction %s took too long, and was aborted", id)
	}
	return nil
}

// finish is phase two for one participant. It may be repeated.
func (c *Coordinator) finish(ctx context.Context, name, id string, commit bool) error {
	verb := "ROLLBACK"
	if commit {
		verb = "COMMIT"
	}
	_, err := c.config.Participants[name].Exec(ctx, verb+" PREPARED '"+c.prefix(name)+id+"'")
	if failure, ok := errors.AsType[*pgconn.PgError](err); ok && failure.Code == undefinedObject {
		// It is finished already, or not prepared. If its PREPARE still comes, Recover finds it.
		return nil
	}
	if err != nil {
		return fmt.Errorf("%s %s at %s: %w", verb, id, name, err)
	}
	return nil
}

// prefix includes the participant, since all databases of one server share these identifiers.
func (c *Coordinator) prefix(participant string) string {
	return c.config.Name + ":" + participant + ":"
}
