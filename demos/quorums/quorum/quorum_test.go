package quorum

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// fake is a replica in memory, which answers after a delay.
type fake struct {
	mu      sync.Mutex
	version Version
	delay   time.Duration
}

func (f *fake) Offer(ctx context.Context, _ string, version Version) (Version, error) {
	if f.delay > 0 {
		select {
		case <-time.After(f.delay):
		case <-ctx.Done():
			return Version{}, ctx.Err()
		}
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if compare(version, f.version) > 0 {
		f.version = version
	}
	return f.version, nil
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func twoOf(t testing.TB, replicas ...Replica) *Coordinator {
	c, err := New(replicas, 2, 2, time.Second)
	must(t, err)
	t.Cleanup(c.Wait)
	return c
}

func TestAReadWritesBackWhatOneReplicaHas(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		seven := Version{Counter: 1, Value: "7"}
		stale := &fake{}
		c := twoOf(t, &fake{version: seven}, stale, &fake{delay: time.Hour})
		got, err := c.Read(t.Context(), "k")
		if err != nil || got != seven || stale.version != seven {
			t.Fatalf("read %v, %v, and the stale replica has %v", got, err, stale.version)
		}
	})
}

func TestASlowReplicaDelaysNobodyAndStillGetsTheWrite(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		slow := &fake{delay: time.Second / 2}
		c := twoOf(t, &fake{version: Version{Counter: 9}}, &fake{}, slow)
		ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
		must(t, c.Write(ctx, "k", "new"))
		cancel()
		c.Wait()
		if slow.version.Value != "new" || slow.version.Counter != 10 {
			t.Fatalf("the slow replica has %v", slow.version)
		}
	})
}

func TestAMinorityRefuses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := twoOf(t, &fake{}, &fake{delay: time.Hour}, &fake{delay: time.Hour})
		if _, err := c.Read(t.Context(), "k"); !errors.Is(err, ErrNoQuorum) {
			t.Fatalf("got %v", err)
		}
	})
}

func TestQuorumsMustOverlap(t *testing.T) {
	for _, sizes := range [][2]int{{1, 2}, {0, 4}, {4, 1}} {
		if _, err := New(make([]Replica, 3), sizes[0], sizes[1], time.Second); err == nil {
			t.Errorf("r and w of %v were accepted", sizes)
		}
	}
}

func TestAStoreKeepsTheNewestAcrossARestart(t *testing.T) {
	dir := t.TempDir()
	must(t, Create(dir))
	newer := Version{Counter: 2, Value: "b"}
	for _, offer := range []Version{newer, {Counter: 1, Tie: 9, Value: "a"}, {}} {
		store, err := Open(dir)
		must(t, err)
		if got, err := store.Offer(t.Context(), "a/b", offer); err != nil || got != newer {
			t.Fatalf("after %v it has %v, %v", offer, got, err)
		}
		must(t, store.Close())
	}
}

func TestAValueThatMightNotReachTheOthersIsRefused(t *testing.T) {
	c := twoOf(t, &fake{}, &fake{})
	for _, value := range []string{"\xff", strings.Repeat("x", maxValue+1)} {
		if !errors.Is(c.Write(t.Context(), "k", value), ErrInvalid) {
			t.Errorf("%.9q was accepted", value)
		}
	}
}

func TestTwoStoresCannotShareAFolder(t *testing.T) {
	dir := t.TempDir()
	must(t, Create(dir))
	first, err := Open(dir)
	must(t, err)
	if _, err := Open(dir); err == nil {
		t.Fatal("the folder was opened twice")
	}
	must(t, first.Close())
	if _, err := first.Offer(t.Context(), "k", Version{Counter: 1}); err == nil {
		t.Fatal("it writes without its lock")
	}
}

func TestAStoreThatHasLostItsFolderDoesNotStart(t *testing.T) {
	if _, err := Open(t.TempDir()); err == nil {
		t.Fatal("an empty folder was opened")
	}
}

func BenchmarkWriteInMemory(b *testing.B) {
	c := twoOf(b, &fake{}, &fake{}, &fake{})
	for b.Loop() {
		must(b, c.Write(b.Context(), "k", "v"))
	}
}
