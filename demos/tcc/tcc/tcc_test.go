package tcc_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"demos/kit/postgres"
	"demos/tcc/tcc"
)

var errBroken = errors.New("broken")

func open(t testing.TB) *pgxpool.Pool {
	db, drop, err := postgres.Scratch(t.Context(), tcc.Table+tcc.BarrierTable)
	expect(t, err, nil)
	t.Cleanup(drop)
	return db
}

func expect(t testing.TB, got, want error) {
	t.Helper()
	if !errors.Is(got, want) {
		t.Errorf("got the error %v, want %v", got, want)
	}
}

func TestEachSeriesOfCallsHasTheRightEffects(t *testing.T) {
	db := open(t)
	for calls, want := range map[string]string{
		"try try confirm confirm try": "applied skipped applied skipped skipped",
		"try cancel cancel try":       "applied applied skipped error",
		"cancel try cancel":           "skipped error skipped",
		"confirm":                     "error",
		"try confirm cancel":          "applied applied error",
		"try cancel confirm":          "applied applied error",
	} {
		b := tcc.Barrier{DB: db, Branch: calls}
		methods := map[string]func(context.Context, func(pgx.Tx) error) error{
			"try": b.Try, "confirm": b.Confirm, "cancel": b.Cancel,
		}
		var got []string
		for call := range strings.FieldsSeq(calls) {
			result := "skipped"
			apply := func(pgx.Tx) error { result = "applied"; return nil }
			if methods[call](t.Context(), apply) != nil {
				result = "error"
			}
			got = append(got, result)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %v, want %s", calls, got, want)
		}
	}
}

func TestATryThatRacesWithCancelsLeavesNothingReserved(t *testing.T) {
	db := open(t)
	for branch := range 10 {
		b := tcc.Barrier{DB: db, Branch: fmt.Sprint(branch)}
		var reserved atomic.Int32
		add := func(change int32) func(pgx.Tx) error {
			return func(pgx.Tx) error { reserved.Add(change); return nil }
		}
		var calls sync.WaitGroup
		calls.Go(func() { expect(t, b.Cancel(t.Context(), add(-1)), nil) })
		calls.Go(func() { expect(t, b.Cancel(t.Context(), add(-1)), nil) })
		calls.Go(func() { _ = b.Try(t.Context(), add(+1)) })
		calls.Wait()
		if reserved.Load() != 0 {
			t.Fatalf("%d is reserved", reserved.Load())
		}
	}
}

// A world has a manager whose calls it records, such as "try a".
type world struct {
	*tcc.Manager
	db    *pgxpool.Pool
	hooks sync.Map // a func() error for a call, which answers it once
	mutex sync.Mutex
	calls []string
}

var both = []tcc.Branch{{Participant: "a"}, {Participant: "b"}}

func newWorld(t testing.TB) *world {
	w := &world{db: open(t)}
	var err error
	w.Manager, err = tcc.NewManager(w.db, w.call, time.Minute)
	expect(t, err, nil)
	return w
}

func (w *world) call(_ context.Context, phase tcc.Phase, branch tcc.Branch) error {
	call := fmt.Sprint(phase, " ", branch.Participant)
	w.mutex.Lock()
	w.calls = append(w.calls, call)
	w.mutex.Unlock()
	if hook, ok := w.hooks.LoadAndDelete(call); ok {
		return hook.(func() error)()
	}
	return nil
}

// recoverAll makes all transactions overdue, and recovers them.
func (w *world) recoverAll(t *testing.T) {
	_, err := w.db.Exec(t.Context(), "UPDATE tcc_transactions SET due = now()")
	expect(t, err, nil)
	_, err = w.Recover(t.Context())
	expect(t, err, nil)
}

func (w *world) expectCalls(t *testing.T, want string) {
	t.Helper()
	if got := strings.Join(slices.Sorted(slices.Values(w.calls)), ", "); got != want {
		t.Errorf("got the calls %s, want %s", got, want)
	}
}

func TestAFailedTryIsCancelledToo(t *testing.T) {
	w := newWorld(t)
	w.hooks.Store("try b", func() error { return errBroken })
	expect(t, w.Do(t.Context(), both...), errBroken)
	w.recoverAll(t)
	w.expectCalls(t, "cancel a, cancel b, try a, try b")
}

func TestAConfirmIsRepeatedUntilAllHaveAnswered(t *testing.T) {
	w := newWorld(t)
	w.hooks.Store("confirm b", func() error { return errBroken })
	expect(t, w.Do(t.Context(), both...), nil)
	w.recoverAll(t)
	w.recoverAll(t)
	w.expectCalls(t, "confirm a, confirm a, confirm b, confirm b, try a, try b")
}

func TestASlowApplicationCannotConfirmWhatIsCancelled(t *testing.T) {
	w := newWorld(t)
	w.hooks.Store("try b", func() error { w.recoverAll(t); return nil })
	w.hooks.Store("cancel b", func() error { return errBroken })
	if err := w.Do(t.Context(), both...); err == nil || errors.Is(err, tcc.ErrUnknown) {
		t.Errorf("got %v, want a cancellation", err)
	}
	w.expectCalls(t, "cancel a, cancel b, try a, try b")
}

// Otherwise all branches whose ID got lost would count as one, and only the first would reserve.
func TestABranchNeedsAnID(t *testing.T) {
	if (tcc.Barrier{DB: open(t)}).Try(t.Context(), func(pgx.Tx) error { return nil }) == nil {
		t.Error("a try without an ID has succeeded")
	}
}

func TestCommitsWaitForTheDiskWhateverTheSetting(t *testing.T) {
	db := open(t)
	for _, change := range []string{
		"INSERT INTO tcc_transactions VALUES ('a', '[]', NULL, now())",
		"UPDATE tcc_transactions SET decision = 'confirm'",
		"INSERT INTO tcc_barrier VALUES ('a', 'reserved')",
		"UPDATE tcc_barrier SET state = 'confirmed'",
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

func BenchmarkTryAndConfirm(b *testing.B) {
	db := open(b)
	nothing := func(pgx.Tx) error { return nil }
	for branch := 0; b.Loop(); branch++ {
		barrier := tcc.Barrier{DB: db, Branch: fmt.Sprint(branch)}
		expect(b, barrier.Try(b.Context(), nothing), nil)
		expect(b, barrier.Confirm(b.Context(), nothing), nil)
	}
}
