package repair_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"demos/automatic-repair/repair"
)

var errBroken = errors.New("broken")

func discard([]repair.Action) error { return nil }

func TestTheLimitOutlastsARestartButNotItsWindow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var stored []repair.Action
		allow := func(want error) {
			t.Helper()
			save := func(record []repair.Action) error { stored = record; return nil }
			guard := repair.Guard{Limit: 2, Window: time.Minute, Save: save, Record: stored}
			if err := guard.Allow("a"); !errors.Is(err, want) {
				t.Fatalf("got %v, want %v", err, want)
			}
		}
		allow(nil)
		time.Sleep(59 * time.Second)
		allow(nil)
		allow(repair.ErrLimit)
		time.Sleep(time.Second)
		allow(nil)
		allow(repair.ErrLimit)
	})
}

func TestNoRepairWithoutARecord(t *testing.T) {
	save := func([]repair.Action) error { return errBroken }
	guard := repair.Guard{Limit: 1, Window: time.Minute, Save: save}
	if err := guard.Allow("a"); !errors.Is(err, errBroken) {
		t.Fatalf("got %v, want the error of Save", err)
	}
}

func TestARepairNeedsFailuresInARowAndACooldown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var symptom error
		runbook := repair.Runbook{
			Targets:  []string{"a"},
			Check:    func(context.Context, string) error { return symptom },
			Repair:   func(context.Context, string) error { return nil },
			Failures: 2,
			Cooldown: 3 * time.Second,
			Guard:    &repair.Guard{Limit: 9, Window: time.Hour, Save: discard},
		}
		for second, want := range []int{0, 0, 0, 1, 0, 0, 0, 1} {
			if symptom = errBroken; second == 1 {
				symptom = nil
			}
			if got := len(runbook.Round(t.Context())); got != want {
				t.Fatalf("%d repairs in second %d, want %d", got, second, want)
			}
			time.Sleep(time.Second)
		}
	})
}

func brokenTargets(targets ...string) *repair.Runbook {
	return &repair.Runbook{
		Targets:  targets,
		Check:    func(context.Context, string) error { return errBroken },
		Repair:   func(context.Context, string) error { return nil },
		Cooldown: time.Hour,
		Guard:    &repair.Guard{Limit: 9, Window: time.Hour, Save: discard},
	}
}

func TestATargetThatIsListedTwiceIsRepairedOnce(t *testing.T) {
	if outcomes := brokenTargets("a", "b", "a").Round(t.Context()); len(outcomes) != 2 {
		t.Fatalf("got %v", outcomes)
	}
}

func TestWithoutAGuardARepairIsRefused(t *testing.T) {
	runbook := brokenTargets("a")
	runbook.Guard = nil
	if outcomes := runbook.Round(t.Context()); len(outcomes) != 1 || outcomes[0].Err == nil {
		t.Fatalf("got %v", outcomes)
	}
}

func BenchmarkAllow(b *testing.B) {
	guard := repair.Guard{Limit: 10, Window: time.Hour, Save: discard}
	for b.Loop() {
		_ = guard.Allow("a")
	}
}
