package bulkhead_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"

	"demos/bulkhead/bulkhead"
)

func succeed(context.Context) error { return nil }

func expect(t *testing.T, b *bulkhead.Bulkhead, inUse int, rejected uint64) {
	t.Helper()
	if got := b.Stats(); got.InUse != inUse || got.Rejected != rejected {
		t.Fatalf("got %+v, want %d in use and %d rejected", got, inUse, rejected)
	}
}

func TestItNeedsASlot(t *testing.T) {
	for _, slots := range []int{0, -1} {
		if _, err := bulkhead.New(slots); err == nil {
			t.Errorf("New(%d) succeeds", slots)
		}
	}
}

func TestTheExcessIsRejectedUntilACallReturns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, _ := bulkhead.New(3)
		ctx, cancel := context.WithCancel(t.Context())
		end := make(chan error)
		defer close(end)
		for range 10 {
			go b.Do(ctx, func(context.Context) error { return <-end })
		}
		synctest.Wait()
		expect(t, b, 3, 7)

		// These calls ignore their context, so they keep their slots.
		cancel()
		synctest.Wait()
		if err := b.Do(t.Context(), succeed); !errors.Is(err, bulkhead.ErrFull) {
			t.Fatalf("got %v, want ErrFull", err)
		}
		end <- nil
		synctest.Wait()
		if err := b.Do(t.Context(), succeed); err != nil {
			t.Fatal(err)
		}
	})
}

func TestAnErrorAndAPanicFreeTheSlot(t *testing.T) {
	b, _ := bulkhead.New(1)
	errDown := errors.New("down")
	if err := b.Do(t.Context(), func(context.Context) error { return errDown }); err != errDown {
		t.Fatalf("got %v, want the call's error", err)
	}
	defer func() {
		if recover() == nil {
			t.Error("the panic did not reach the caller")
		}
		expect(t, b, 0, 0)
	}()
	b.Do(t.Context(), func(context.Context) error { panic("a bug") })
}

func TestNoCallIsMadeForACallerThatHasLeft(t *testing.T) {
	b, _ := bulkhead.New(1)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := b.Do(ctx, succeed); !errors.Is(err, context.Canceled) {
		t.Fatalf("got %v, want the context's error", err)
	}
	expect(t, b, 0, 0)
}

func BenchmarkDo(b *testing.B) {
	wall, _ := bulkhead.New(1)
	for b.Loop() {
		wall.Do(b.Context(), succeed)
	}
}
