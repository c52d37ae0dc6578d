package outbox_test

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"demos/kit/postgres"
	"demos/outbox/outbox"
)

var errBroken = errors.New("broken")

func open(t testing.TB) *pgxpool.Pool {
	db, drop, err := postgres.Scratch(t.Context(), outbox.Table+outbox.InboxTable)
	must(t, err)
	t.Cleanup(drop)
	return db
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// begin adds an event, and leaves its transaction open.
func begin(t testing.TB, db *pgxpool.Pool, key string) pgx.Tx {
	tx, err := db.Begin(t.Context())
	must(t, err)
	must(t, outbox.Add(t.Context(), tx, key, "placed"))
	return tx
}

// flush returns the keys that a relay tries to publish, if that of `failing` fails.
func flush(t testing.TB, db *pgxpool.Pool, failing string) (keys []string) {
	relay := outbox.Relay{DB: db, Publish: func(_ context.Context, event outbox.Event) error {
		keys = append(keys, event.Key)
		if event.Key == failing {
			return errBroken
		}
		return nil
	}}
	if _, err := relay.Flush(t.Context()); !errors.Is(err, errBroken) {
		must(t, err)
	}
	return keys
}

func expect(t *testing.T, got []string, want ...string) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Fatalf("published %v, want %v", got, want)
	}
}

func TestOnlyCommittedEventsArePublished(t *testing.T) {
	db := open(t)
	must(t, begin(t, db, "a").Rollback(t.Context()))
	must(t, begin(t, db, "b").Commit(t.Context()))
	expect(t, flush(t, db, ""), "b")
	expect(t, flush(t, db, ""))
}

func TestAFailedEventIsKeptAndNotOvertaken(t *testing.T) {
	db := open(t)
	for _, key := range []string{"a", "b", "c"} {
		must(t, begin(t, db, key).Commit(t.Context()))
	}
	expect(t, flush(t, db, "b"), "a", "b")
	expect(t, flush(t, db, ""), "b", "c")
}

func TestAnEventThatCommitsLateIsNotSkipped(t *testing.T) {
	db := open(t)
	slow := begin(t, db, "slow")
	must(t, begin(t, db, "fast").Commit(t.Context()))
	expect(t, flush(t, db, ""), "fast")
	must(t, slow.Commit(t.Context()))
	expect(t, flush(t, db, ""), "slow")
}

func TestAnEventIsAppliedOnceAlsoAfterAFailure(t *testing.T) {
	db := open(t)
	event := outbox.Event{ID: "6f1c5f0e-8a5b-4c55-9d3e-0a4f6b7c8d9e"}
	fail := func(pgx.Tx) error { return errBroken }
	_, err := outbox.Receive(t.Context(), db, "packing", event, fail)
	if !errors.Is(err, errBroken) {
		t.Fatalf("got %v, want the error of apply", err)
	}
	var applied atomic.Int32
	var deliveries sync.WaitGroup
	for range 4 {
		deliveries.Go(func() {
			apply := func(pgx.Tx) error { applied.Add(1); return nil }
			if _, err := outbox.Receive(t.Context(), db, "packing", event, apply); err != nil {
				t.Error(err)
			}
		})
	}
	deliveries.Wait()
	if applied.Load() != 1 {
		t.Fatalf("applied %d times", applied.Load())
	}
}

func TestCommitsWaitForTheDiskWhateverTheSetting(t *testing.T) {
	db := open(t)
	for _, change := range []string{
		"INSERT INTO outbox (key, payload) VALUES ('a', '1')",
		"INSERT INTO inbox (consumer, id) VALUES ('a', gen_random_uuid())",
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

func TestEachConsumerOfAnInboxAppliesTheEvent(t *testing.T) {
	db := open(t)
	event := outbox.Event{ID: "6f1c5f0e-8a5b-4c55-9d3e-0a4f6b7c8d9e"}
	var applied []string
	for _, consumer := range []string{"packing", "billing", "packing", "billing"} {
		_, err := outbox.Receive(t.Context(), db, consumer, event, func(pgx.Tx) error {
			applied = append(applied, consumer)
			return nil
		})
		must(t, err)
	}
	expect(t, applied, "packing", "billing")
}

func BenchmarkAddAndPublish(b *testing.B) {
	db := open(b)
	for b.Loop() {
		must(b, begin(b, db, "a").Commit(b.Context()))
		flush(b, db, "")
	}
}
