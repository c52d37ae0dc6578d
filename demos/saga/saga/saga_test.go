package saga_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"demos/kit/postgres"
	"demos/saga/saga"
)

var errTimeout = errors.New("timeout")

func open(t testing.TB) *pgxpool.Pool {
	db, drop, err := postgres.Scratch(t.Context(), saga.Table+saga.BarrierTable)
	expect(t, err, nil)
	t.Cleanup(drop)
	return db
}

func expect(t testing.TB, got, want error) {
	t.Helper()
	if !errors.Is(got, want) {
		t.Fatalf("got the error %v, want %v", got, want)
	}
}

// orchestrator has the steps T1 to T4, with the compensations C1 and C2. So T3 is the pivot.
func orchestrator(
	t testing.TB, db *pgxpool.Pool, patience time.Duration, call func(name string) error,
) *saga.Orchestrator {
	action := func(name string) saga.Action {
		return func(context.Context, string, json.RawMessage) error { return call(name) }
	}
	steps := []saga.Step{
		{Name: "T1", Do: action("T1"), Undo: action("C1")},
		{Name: "T2", Do: action("T2"), Undo: action("C2")},
		{Name: "T3", Do: action("T3")},
		{Name: "T4", Do: action("T4")},
	}
	config := saga.Config{Timeout: time.Minute, Retry: time.Millisecond, Patience: patience}
	config.Steps = steps
	o, err := saga.New(db, config)
	expect(t, err, nil)
	return o
}

func TestEachOutcomeLeadsToTheRightCalls(t *testing.T) {
	db := open(t)
	type failures = map[string]error
	for _, test := range []struct {
		failOnce failures
		patience time.Duration
		want     string
	}{
		{nil, 0, "T1 T2 T3 T4: completed"},
		{failures{"T1": saga.ErrRefused}, 0, "T1: rolled back"},
		{failures{"T3": saga.ErrRefused}, 0, "T1 T2 T3 C2 C1: rolled back"},
		{failures{"T2": errTimeout}, time.Hour, "T1 T2 T2 T3 T4: completed"},
		{failures{"T2": errTimeout}, 0, "T1 T2 C2 C1: rolled back"},
		{failures{"T3": errTimeout}, 0, "T1 T2 T3 T3 T4: completed"},
		{failures{"T4": saga.ErrRefused}, 0, "T1 T2 T3 T4 T4: completed"},
		{failures{"T2": saga.ErrRefused, "C1": saga.ErrRefused}, 0, "T1 T2 C1 C1: rolled back"},
	} {
		var calls []string
		left := maps.Clone(test.failOnce)
		o := orchestrator(t, db, test.patience, func(name string) error {
			calls = append(calls, name)
			defer delete(left, name)
			return left[name]
		})
		var status saga.Status
		// The last rounds repeat the request for a saga that has ended.
		for range 3 {
			expect(t, o.Start(t.Context(), test.want, nil), nil)
			var err error
			if status, err = o.Resume(t.Context(), test.want); (err == nil) != status.Ended() {
				t.Errorf("the status %q comes with the error %v", status, err)
			}
		}
		if got := fmt.Sprint(strings.Join(calls, " "), ": ", status); got != test.want {
			t.Errorf("got %s, want %s", got, test.want)
		}
	}
}

func TestASlowWorkerStopsAfterAnotherHasTurnedBack(t *testing.T) {
	db := open(t)
	impatient := orchestrator(t, db, 0, func(name string) error {
		return map[string]error{"T1": errTimeout}[name]
	})
	slow := orchestrator(t, db, 0, func(name string) error {
		if name != "T1" {
			t.Fatalf("called %s after the rollback", name)
		}
		_, err := impatient.Resume(t.Context(), "a")
		return err
	})
	expect(t, slow.Start(t.Context(), "a", nil), nil)
	if status, err := slow.Resume(t.Context(), "a"); err == nil {
		t.Fatalf("the slow worker reports %s", status)
	}
}

func TestTheWorkerResumesAnAbandonedSaga(t *testing.T) {
	ctx, stop := context.WithTimeout(t.Context(), time.Minute)
	defer stop()
	o := orchestrator(t, open(t), 0, func(name string) error {
		if name == "T4" {
			stop()
		}
		return nil
	})
	expect(t, o.Start(ctx, "a", nil), nil)
	o.Run(ctx)
	expect(t, ctx.Err(), context.Canceled)
}

func TestTheBarrierAbsorbsRepeatedEmptyAndLateCalls(t *testing.T) {
	db := open(t)
	ctx := t.Context()
	var effects atomic.Int32
	effect := func(pgx.Tx) error { effects.Add(1); return nil }

	repeated := saga.Barrier{DB: db, Saga: "repeated", Step: "T1"}
	expect(t, repeated.Do(ctx, func(pgx.Tx) error { return errTimeout }), errTimeout)
	for _, call := range []func(context.Context, func(pgx.Tx) error) error{
		repeated.Do, repeated.Undo,
	} {
		var copies sync.WaitGroup
		for range 3 {
			copies.Go(func() {
				if err := call(ctx, effect); err != nil {
					t.Error(err)
				}
			})
		}
		copies.Wait()
		if count := effects.Swap(0); count != 1 {
			t.Fatalf("three copies had %d effects", count)
		}
	}

	late := saga.Barrier{DB: db, Saga: "late", Step: "T1"}
	expect(t, late.Undo(ctx, effect), nil)
	expect(t, late.Do(ctx, effect), saga.ErrRefused)

	refused := saga.Barrier{DB: db, Saga: "refused", Step: "T1"}
	expect(t, refused.Do(ctx, func(pgx.Tx) error { return saga.ErrRefused }), saga.ErrRefused)
	expect(t, refused.Do(ctx, effect), saga.ErrRefused)
	expect(t, refused.Undo(ctx, effect), nil)
	if effects.Load() != 0 {
		t.Fatal("an empty, late or refused call had an effect")
	}
}

func TestAnIDBelongsToOneSaga(t *testing.T) {
	db := open(t)
	o := orchestrator(t, db, 0, nil)
	expect(t, o.Start(t.Context(), "a", "monday"), nil)
	expect(t, o.Start(t.Context(), "a", "sunday"), saga.ErrIDReused)
	expect(t, o.Start(t.Context(), "a", "monday"), nil)
	if o.Start(t.Context(), "", "monday") == nil {
		t.Error("a saga without an ID has started")
	}
	for _, b := range []saga.Barrier{{DB: db, Saga: "a"}, {DB: db, Step: "T1"}} {
		if b.Do(t.Context(), func(pgx.Tx) error { return nil }) == nil {
			t.Errorf("step %q of saga %q was done", b.Step, b.Saga)
		}
	}
}

func TestAnUndoAfterThePivotIsRefused(t *testing.T) {
	action := func(context.Context, string, json.RawMessage) error { return nil }
	steps := []saga.Step{{Do: action}, {Do: action, Undo: action}}
	config := saga.Config{Steps: steps, Timeout: time.Second, Retry: time.Second}
	if _, err := saga.New(nil, config); err == nil {
		t.Error("the steps were accepted")
	}
}

func TestCommitsWaitForTheDiskWhateverTheSetting(t *testing.T) {
	db := open(t)
	for _, change := range []string{
		"INSERT INTO sagas (id, steps, input, started) VALUES ('a', '{}', '1', now())",
		"UPDATE sagas SET step = 1",
		"INSERT INTO saga_barrier VALUES ('a', 'T1', 'done')",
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

func TestOnlyTheStepsThatStartedASagaResumeIt(t *testing.T) {
	db := open(t)
	old := orchestrator(t, db, time.Hour, func(string) error { return nil })
	expect(t, old.Start(t.Context(), "a", nil), nil)

	steps := []saga.Step{{Name: "T0", Do: func(context.Context, string, json.RawMessage) error {
		t.Error("called a step that the saga does not have")
		return nil
	}}}
	changed, err := saga.New(db, saga.Config{Steps: steps, Timeout: time.Minute, Retry: 1})
	expect(t, err, nil)
	expect(t, changed.Start(t.Context(), "a", nil), saga.ErrIDReused)
	if status, err := changed.Resume(t.Context(), "a"); err == nil {
		t.Fatalf("other steps have made it %s", status)
	}
	_, err = old.Resume(t.Context(), "a")
	expect(t, err, nil)
}

func BenchmarkSagaOfFourSteps(b *testing.B) {
	o := orchestrator(b, open(b), 0, func(string) error { return nil })
	for number := 0; b.Loop(); number++ {
		expect(b, o.Start(b.Context(), fmt.Sprint(number), nil), nil)
		_, err := o.Resume(b.Context(), fmt.Sprint(number))
		expect(b, err, nil)
	}
}
