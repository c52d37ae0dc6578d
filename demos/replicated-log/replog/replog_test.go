package replog

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

var errCut = errors.New("cut off")

type cluster struct {
	brokers map[string]*Broker
	cutOff  sync.Map // of names
}

func (c *cluster) isCut(name string) bool {
	_, is := c.cutOff.Load(name)
	return is
}

func start(t testing.TB, tick time.Duration) *cluster {
	names := []string{"b1", "b2", "b3"}
	controller, err := OpenController(create(t), names, 4*tick)
	must(t, err)
	t.Cleanup(func() { controller.Close() })
	c := &cluster{brokers: map[string]*Broker{}}
	heartbeat := func(ctx context.Context, beat Heartbeat) (Assignment, error) {
		if c.isCut(beat.Broker) {
			return Assignment{}, errCut
		}
		return controller.Heartbeat(ctx, beat)
	}
	fetch := func(ctx context.Context, leader string, request Fetch) (Batch, error) {
		if c.isCut(leader) || c.isCut(request.Follower) {
			return Batch{}, errCut
		}
		batch, err := c.brokers[leader].Fetch(ctx, request)
		if c.isCut(leader) || c.isCut(request.Follower) {
			return Batch{}, errCut
		}
		return batch, err
	}
	for _, name := range names {
		broker, err := Open(create(t), Config{name, 2, tick, heartbeat, fetch})
		must(t, err)
		t.Cleanup(func() { broker.Close() })
		c.brokers[name] = broker
	}
	must(t, c.brokers["b1"].heartbeat(t.Context()))
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	for _, broker := range c.brokers {
		running.Go(func() { broker.Run(t.Context()) })
	}
	return c
}

// leading returns a leader without a file, which has committed the log.
func leading(log []Record) *Broker {
	return &Broker{
		config: Config{Name: "b1"}, assignment: Assignment{Leader: "b1"},
		log: log, watermark: len(log),
		followers: map[string]progress{}, changed: make(chan struct{}),
	}
}

func produce(t testing.TB, b *Broker, record Record) error {
	at, err := b.Append(record)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	return b.Wait(ctx, at)
}

func TestTheISRShrinksButNothingIsCommittedBelowTheMinimum(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := start(t, time.Second)
		leader := c.brokers["b1"]
		c.cutOff.Store("b3", true)
		must(t, produce(t, leader, Record{Value: "two copies"}))
		c.cutOff.Store("b2", true)
		if produce(t, leader, Record{Value: "one copy"}) == nil {
			t.Fatal("a record with one copy was confirmed")
		}
		if records, err := leader.Read(0); len(records) != 1 {
			t.Fatalf("a reader sees %v, %v", records, err)
		}
		c.cutOff.Delete("b3")
		must(t, produce(t, leader, Record{Value: "two copies again"}))
	})
}

func TestAFormerLeaderCutsOffItsTailAndOffsetsSurvive(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := start(t, time.Second)
		old := c.brokers["b1"]
		must(t, produce(t, old, Record{Value: "kept"}))
		must(t, produce(t, old, Record{Group: "billing", Next: 1}))
		c.cutOff.Store("b1", true)
		if produce(t, old, Record{Value: "lost"}) == nil {
			t.Fatal("a leader that is cut off has confirmed a record")
		}
		leader := c.brokers["b2"]
		if _, err := leader.Read(0); err != nil {
			leader = c.brokers["b3"]
		}
		must(t, produce(t, leader, Record{Value: "new"}))
		if next, err := leader.Offset("billing"); next != 1 {
			t.Fatalf("billing continues at %d, %v", next, err)
		}
		c.cutOff.Delete("b1")
		time.Sleep(5 * time.Second)
		records, err := leader.Read(0)
		old.mu.Lock()
		defer old.mu.Unlock()
		if len(records) != 3 || !slices.Equal(old.log, records) {
			t.Fatalf("b1 has %v, and the leader %v, %v", old.log, records, err)
		}
	})
}

func TestTheControllerIgnoresLateRequestsAndElectsOnlyFromTheISR(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		path := create(t)
		c, err := OpenController(path, []string{"b1", "b2"}, time.Second)
		must(t, err)
		defer c.Close()
		var got Assignment
		for _, beat := range []Heartbeat{
			{"b1", 1, []string{"b1"}}, {"b1", 1, []string{"b1", "b2"}}, {"b2", 2, nil},
		} {
			time.Sleep(time.Minute)
			got, err = c.Heartbeat(t.Context(), beat)
			must(t, err)
		}
		if got.Leader != "b1" || len(got.ISR) != 1 {
			t.Fatalf("got %+v", got)
		}
	})
}

func TestARecordThatWouldBeChangedOrSkippedIsRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		leader := start(t, time.Second).brokers["b1"]
		for i, record := range []Record{
			{Value: "\xff"}, {Group: "\xff"}, {Value: strings.Repeat("x", maxBytes+1)},
			{Group: "billing", Value: "order"},
			{Group: "billing", Next: -1}, {Group: "billing", Next: 99},
		} {
			if _, err := leader.Append(record); !errors.Is(err, ErrInvalid) {
				t.Errorf("record %d was accepted", i)
			}
		}
	})
}

func TestABatchIsLimitedInBytes(t *testing.T) {
	b := leading(slices.Repeat([]Record{{Value: strings.Repeat("x", maxBytes/2)}}, 5))
	batch, err := b.Fetch(t.Context(), Fetch{Follower: "b2"})
	must(t, err)
	records, err := b.Read(0)
	if len(batch.Records) != 2 || len(records) != 2 {
		t.Fatalf("fetched %d, and read %d, %v", len(batch.Records), len(records), err)
	}
}

func TestABrokerThatIsNamedTwiceOrNotAtAllIsRefused(t *testing.T) {
	for _, brokers := range [][]string{{"b1", "b1"}, {"", "b1"}} {
		path := create(t)
		if _, err := OpenController(path, brokers, time.Second); err == nil {
			t.Errorf("%q were accepted", brokers)
		}
	}
}

func TestAConsumerGetsPastABatchOfOtherGroupsOffsets(t *testing.T) {
	offsets := slices.Repeat([]Record{{Group: "shipping"}}, maxBatch+1)
	b := leading(append(offsets, Record{Value: "order"}))
	values, next, err := b.Poll("billing")
	if !slices.Equal(values, []string{"order"}) || next != len(b.log) {
		t.Fatalf("got %q up to %d, %v", values, next, err)
	}
	b = leading(append(b.log, Record{Group: "billing", Next: next}))
	if values, _, err := b.Poll("billing"); len(values) > 0 || err != nil {
		t.Fatalf("after the commit it got %q, %v", values, err)
	}
}

func BenchmarkCommit(b *testing.B) {
	leader := start(b, time.Second).brokers["b1"]
	for b.Loop() {
		must(b, produce(b, leader, Record{Value: "order"}))
	}
}
