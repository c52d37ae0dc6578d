package failover

import (
	"context"
	"errors"
	"slices"
	"strings"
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
	return open(t, create(t), peers...)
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
	long := holding(t, Batch{1, 0, []string{"a", "x", "y"}, 0})
	short := holding(t, Batch{2, 0, []string{"a"}, 0})
	best := holding(t, Batch{2, 0, []string{"a", "b"}, 0})
	if got, err := failover(t, 3, long, short, best); got != 2 {
		t.Fatalf("promoted %d, %v", got, err)
	}
	if _, err := failover(t, 3, long, short, best); err == nil {
		t.Fatal("an epoch was won twice")
	}
}

func TestAFenceSurvivesARestart(t *testing.T) {
	path := create(t)
	before := open(t, path)
	_, err := before.Fence(t.Context(), 2)
	must(t, errors.Join(err, before.Close()))
	status, err := open(t, path).Copy(t.Context(), Batch{1, 0, []string{"late"}, 0})
	if err != nil || status != (Status{Promised: 2}) {
		t.Fatalf("got %+v, %v", status, err)
	}
}

func TestAPrimaryConfirmsOnlyUntilItsReplicasAreFenced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, c := holding(t, Batch{1, 0, []string{"unconfirmed"}, 0}), fresh(t)
		a := holding(t, Batch{2, 0, nil, 0}, b, c)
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

// narrow is a link that cannot carry a large batch.
type narrow struct{ *Server }

func (n narrow) Copy(ctx context.Context, batch Batch) (Status, error) {
	if len(strings.Join(batch.Writes, "")) > maxBytes {
		return Status{}, errors.New("the message is too large")
	}
	return n.Server.Copy(ctx, batch)
}

func TestANewPrimaryConfirmsAfterAListOfManyMessages(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		large := strings.Repeat("x", maxBytes)
		replica := fresh(t)
		primary := holding(t, Batch{1, 0, []string{large, "a", large}, 0}, narrow{replica})
		_, err := failover(t, 2, primary, replica)
		must(t, err)
		go primary.Run(t.Context(), time.Second)
		appended, err := primary.Append(large)
		must(t, err)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		must(t, primary.Wait(ctx, appended))
		if !slices.Equal(replica.writes, primary.writes) {
			t.Fatalf("the replica has another list, of %d writes", len(replica.writes))
		}
	})
}

func TestAPartOfANewPrimarysListReplacesNothing(t *testing.T) {
	replica := holding(t, Batch{1, 0, []string{"a", "b", "unconfirmed"}, 0})
	first, second := Batch{2, 0, []string{"a"}, 2}, Batch{2, 1, []string{"b"}, 2}
	for _, step := range []struct {
		batch Batch
		want  Status
	}{
		{second, Status{Promised: 1, Epoch: 1, Offset: 3}}, // as after the replica's restart
		{first, Status{Promised: 1, Epoch: 1, Offset: 3, Collected: 1}},
		{first, Status{Promised: 1, Epoch: 1, Offset: 3, Collected: 1}},
		{second, Status{Promised: 2, Epoch: 2, Offset: 2}},
	} {
		if got, err := replica.Copy(t.Context(), step.batch); got != step.want {
			t.Fatalf("after %v: got %+v, %v", step.batch, got, err)
		}
	}
}

func TestAWriteThatNoMessageCouldCarryIsRefused(t *testing.T) {
	s := fresh(t)
	_, err := failover(t, 1, s)
	must(t, err)
	for _, write := range []string{"\xff", strings.Repeat("x", maxBytes+1)} {
		if _, err := s.Append(write); !errors.Is(err, ErrInvalid) || len(s.writes) > 0 {
			t.Fatalf("got %v, and the server has %d writes", err, len(s.writes))
		}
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
