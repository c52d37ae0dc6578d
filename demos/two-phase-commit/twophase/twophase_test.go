package twophase

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"demos/kit/postgres"
)

// open makes a coordinator whose participants a and b write to one table.
func open(t testing.TB) *Coordinator {
	db, drop, err := postgres.Scratch(t.Context(), Table+"CREATE TABLE effects ()")
	must(t, err)
	t.Cleanup(drop)
	participants := map[string]*pgxpool.Pool{"a": db, "b": db}
	c, err := New(Config{rand.Text(), db, participants, time.Minute})
	must(t, err)
	return c
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func insert(ctx context.Context, tx pgx.Tx) error {
	_, err := tx.Exec(ctx, "INSERT INTO effects DEFAULT VALUES")
	return err
}

// expect recovers, and then counts the effects, the prepared transactions and the log's rows.
func expect(t *testing.T, c *Coordinator, want string) {
	t.Helper()
	must(t, c.Recover(t.Context()))
	var effects, prepared, rows int
	must(t, c.config.Log.QueryRow(t.Context(), `SELECT (SELECT count(*) FROM effects),
		(SELECT count(*) FROM pg_prepared_xacts WHERE starts_with(gid, $1)),
		(SELECT count(*) FROM decisions)`, c.config.Name).Scan(&effects, &prepared, &rows))
	got := fmt.Sprintf("%d effects, %d prepared, %d rows", effects, prepared, rows)
	if got != want {
		t.Fatalf("got %s, want %s", got, want)
	}
}

// age makes all transactions overdue.
func age(t *testing.T, c *Coordinator) {
	_, err := c.config.Log.Exec(t.Context(), "UPDATE decisions SET started = '2000-01-01'")
	must(t, err)
}

func TestAllCommitOrNone(t *testing.T) {
	c := open(t)
	must(t, c.Do(t.Context(), Work{"a": insert, "b": insert}))
	hidesFailure := func(ctx context.Context, tx pgx.Tx) error {
		_, _ = tx.Exec(ctx, "SELECT 1 / 0")
		return nil
	}
	for _, work := range []Work{{"a": insert, "b": hidesFailure}, {"a": insert, "c": insert}} {
		if err := c.Do(t.Context(), work); err == nil || errors.Is(err, ErrUnknown) {
			t.Fatalf("got %v, want an abort", err)
		}
	}
	expect(t, c, "2 effects, 0 prepared, 2 rows")
}

func TestRecoveryWaitsForTheDecisionAndThenCommits(t *testing.T) {
	c := open(t)
	_, err := c.prepare(t.Context(), "t1", Work{"a": insert, "b": insert})
	must(t, err)
	expect(t, c, "0 effects, 2 prepared, 1 rows")
	must(t, c.decide(t.Context(), "t1"))
	must(t, c.finish(t.Context(), "a", "t1", true))
	age(t, c)
	expect(t, c, "2 effects, 0 prepared, 0 rows")
}

func TestALatePrepareIsAbortedAndItsCoordinatorCannotCommit(t *testing.T) {
	c := open(t)
	late := func(ctx context.Context, tx pgx.Tx) error {
		age(t, c)
		expect(t, c, "0 effects, 0 prepared, 0 rows")
		return insert(ctx, tx)
	}
	_, err := c.prepare(t.Context(), "t1", Work{"a": insert, "b": late})
	must(t, err)
	if err := c.decide(t.Context(), "t1"); err == nil || errors.Is(err, ErrUnknown) {
		t.Errorf("got %v, want an abort", err)
	}
	expect(t, c, "0 effects, 0 prepared, 0 rows")
}

func TestACommitIsKeptWhileAParticipantIsDown(t *testing.T) {
	c := open(t)
	_, err := c.prepare(t.Context(), "t1", Work{"a": insert, "b": insert})
	must(t, err)
	must(t, c.decide(t.Context(), "t1"))
	down, err := pgxpool.NewWithConfig(t.Context(), c.config.Log.Config())
	must(t, err)
	down.Close()
	c.config.Participants["a"] = down
	if c.Recover(t.Context()) == nil {
		t.Error("the recovery reports no error")
	}
	c.config.Participants["a"] = c.config.Log
	expect(t, c, "2 effects, 0 prepared, 0 rows")
}

func TestACommitIsKeptByAnInstanceThatDoesNotKnowAParticipant(t *testing.T) {
	c := open(t)
	_, err := c.prepare(t.Context(), "t1", Work{"a": insert, "b": insert})
	must(t, err)
	must(t, c.decide(t.Context(), "t1"))
	delete(c.config.Participants, "b")
	expect(t, c, "1 effects, 1 prepared, 1 rows")
	c.config.Participants["b"] = c.config.Log
	expect(t, c, "2 effects, 0 prepared, 0 rows")
}

func TestRecoveryGoesOnAfterATransactionThatItCannotFinish(t *testing.T) {
	c := open(t)
	for _, id := range []string{"t1", "t2"} {
		_, err := c.prepare(t.Context(), id, Work{"a": insert})
		must(t, err)
	}
	// This role may not finish what ours has prepared.
	config := c.config.Log.Config()
	config.ConnConfig.RuntimeParams["role"] = "pg_monitor"
	other, err := pgxpool.NewWithConfig(t.Context(), config)
	must(t, err)
	defer other.Close()
	c.config.Participants["a"] = other
	age(t, c)
	if got := fmt.Sprint(c.Recover(t.Context())); strings.Count(got, "permission denied") != 2 {
		t.Errorf("got %s, want an error for each transaction", got)
	}
	c.config.Participants["a"] = c.config.Log
	expect(t, c, "0 effects, 0 prepared, 0 rows")
}

func TestWaitersForALockLeaveItsHolderAConnection(t *testing.T) {
	c := open(t)
	locks := func(ctx context.Context, tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, "LOCK effects"); err != nil {
			return err
		}
		return insert(ctx, tx)
	}
	count := 3 * c.config.Log.Stat().MaxConns()
	var calls sync.WaitGroup
	for range count {
		calls.Go(func() {
			if err := c.Do(t.Context(), Work{"a": locks}); err != nil {
				t.Error(err)
			}
		})
	}
	calls.Wait()
	expect(t, c, fmt.Sprint(count, " effects, 0 prepared, 0 rows"))
}

func TestCommitsWaitForTheDiskWhateverTheSetting(t *testing.T) {
	db := open(t).config.Log
	for _, change := range []string{
		"INSERT INTO decisions VALUES ('t1', '{}')",
		"UPDATE decisions SET committed = true",
		"DELETE FROM decisions",
	} {
		var setting string
		err := pgx.BeginFunc(t.Context(), db, func(tx pgx.Tx) error {
			_, err := tx.Exec(t.Context(), "SET LOCAL synchronous_commit = off; "+change)
			row := tx.QueryRow(t.Context(), "SHOW synchronous_commit")
			return errors.Join(err, row.Scan(&setting))
		})
		if err != nil || setting != "on" {
			t.Errorf("%s: synchronous_commit is %q, %v", change, setting, err)
		}
	}
}

func BenchmarkTwoParticipants(b *testing.B) {
	c := open(b)
	for b.Loop() {
		must(b, c.Do(b.Context(), Work{"a": insert, "b": insert}))
	}
}
