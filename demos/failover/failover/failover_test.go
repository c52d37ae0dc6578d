package failover

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func open(t testing.TB, path string, peers ...Peer) *Server {
	s, err := Open(path, peers)
	must(t, err)
	t.Cleanup(func() { s.Close() })
	return s
}

func fresh(t testing.TB, peers ...Peer) *Server {
	return open(t, filepath.Join(t.TempDir(), "journal"), peers...)
}

func holding(t testing.TB, batch Batch, peers ...Peer) *Server {
	s := fresh(t, peers...)
	_, err := s.Copy(t.Context(), batch)
	must(t, err)
	return s
}

func failover(t testing.TB, epoch int, servers ...Peer) (int, error) {
	return Monitor{Servers: servers, Timeout: time.Minute}.Failover(t.Context(), epoch)
}

func TestTheEpochCountsBeforeTheLength(t *testing.T) {
	long := holding(t, Batch{1, 0, []string{"a", "x", "y"}})
	short := holding(t, Batch{2, 0, []string{"a"}})
	best := holding(t, Batch{2, 0, []string{"a", "b"}})
	if got, err := failover(t, 3, long, short, best); got != 2 {
		t.Fatalf("promoted %d, %v", got, err)
	}
	if _, err := failover(t, 3, long, short, best); err == nil {
		t.Fatal("an epoch was won twice")
	}
}

func TestAFenceSurvivesARestart(t *testing.T) {
	path := filepath.Join(t.TempDir(), "journal")
	before := open(t, path)
	_, err := before.Fence(t.Context(), 2)
	must(t, errors.Join(err, before.Close()))
	status, err := open(t, path).Copy(t.Context(), Batch{1, 0, []string{"late"}})
	if err != nil || status != (Status{Promised: 2}) {
		t.Fatalf("got %+v, %v", status, err)
	}
}

func TestAPrimaryConfirmsOnlyUntilItsReplicasAreFenced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, c := holding(t, Batch{1, 0, []string{"unconfirmed"}}), fresh(t)
		a := holding(t, Batch{2, 0, nil}, b, c)
		go a.Run(t.Context(), time.Second)
		monitor := Monitor{[]Peer{a, b, c}, time.Second, 3 * time.Second}
		watching, stop := context.WithTimeout(t.Context(), time.Minute)
		defer stop()
		must(t, monitor.Run(watching))
		appended, err := a.Append("kept")
		must(t, err)
		must(t, a.Wait(t.Context(), appended))
		synctest.Wait()
		if appended.Epoch != 3 || !slices.Equal(b.writes, []string{"kept"}) {
			t.Fatalf("in epoch %d the replica has %v", appended.Epoch, b.writes)
		}

		_, err = failover(t, 4, b, c)
		must(t, err)
		appended, err = a.Append("too late")
		must(t, err)
		if err := a.Wait(t.Context(), appended); !errors.Is(err, ErrNotPrimary) {
			t.Fatalf("the old primary answers %v", err)
		}
	})
}

func TestAWriteThatJSONWouldChangeIsRefused(t *testing.T) {
	s := fresh(t)
	_, err := failover(t, 1, s)
	must(t, err)
	if _, err := s.Append("\xff"); !errors.Is(err, ErrNotUTF8) || len(s.writes) > 0 {
		t.Fatalf("got %v, and the server has %q", err, s.writes)
	}
}

func TestAMonitorWithoutDownAfterIsRefused(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if (Monitor{Servers: []Peer{fresh(t)}, Timeout: time.Second}).Run(ctx) == nil {
		t.Fatal("it was accepted")
	}
}

func BenchmarkConfirmedWrite(b *testing.B) {
	replica := fresh(b)
	primary := fresh(b, replica)
	_, err := failover(b, 1, primary, replica)
	must(b, err)
	go primary.Run(b.Context(), time.Second)
	for b.Loop() {
		appended, err := primary.Append("order")
		must(b, err)
		must(b, primary.Wait(b.Context(), appended))
	}
}
