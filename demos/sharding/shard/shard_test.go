package shard

import (
	"context"
	"errors"
	"path/filepath"
	"strconv"
	"testing"
	"time"
)

func TestANewServerTakesOnlyItsShare(t *testing.T) {
	three, four := NewRing([]string{"A", "B", "C"}), NewRing([]string{"A", "B", "C", "D"})
	moved := 0
	for i := range 2000 {
		key := strconv.Itoa(i)
		if owner := four.Owner(key); owner == "D" {
			moved++
		} else if owner != three.Owner(key) {
			t.Fatalf("%s moves between old servers", key)
		}
	}
	if moved < 400 || moved > 600 {
		t.Fatalf("%d of 2000 keys move", moved)
	}
}

func TestAMoveSurvivesALostAnswerAndARestart(t *testing.T) {
	ctx, dir := t.Context(), t.TempDir()
	servers := map[string]*Server{}
	lost := errors.New("the answer is lost")
	open := func(name string) {
		send := func(ctx context.Context, to string, handover Handover) error {
			return errors.Join(servers[to].Receive(ctx, handover), lost)
		}
		config := Config{Name: name, Founders: []string{"A"}, Send: send}
		s, err := Open(filepath.Join(dir, name), config)
		must(t, err)
		t.Cleanup(func() { s.Close() })
		servers[name] = s
	}
	open("A")
	open("B")
	// Only one slot is to move, since each move costs three syncs.
	key := "cart"
	giveToB := func() { servers["A"].targets[SlotOf(key)] = "B" }
	expect := func(server string, value *string, want Reply) {
		t.Helper()
		if got, err := servers[server].Do(ctx, Request{key, value}); err != nil || got != want {
			t.Fatalf("%s answers %+v, %v", server, got, err)
		}
	}

	expect("A", new("kettle"), Reply{Value: "kettle"})
	expect("B", nil, Reply{MovedTo: "A"})
	giveToB()
	if err := servers["A"].Rebalance(ctx, time.Minute); !errors.Is(err, lost) {
		t.Fatalf("got %v", err)
	}
	expect("B", nil, Reply{Value: "kettle"})
	expect("B", new("mug"), Reply{Value: "mug"})
	open("A")
	expect("A", nil, Reply{TryAgain: true})
	lost = nil
	must(t, servers["A"].Rebalance(ctx, time.Minute))
	expect("A", nil, Reply{MovedTo: "B"})
	expect("B", nil, Reply{Value: "mug"})
}

func TestAClientRemembersARedirectUntilAnError(t *testing.T) {
	var asked string
	var failure error
	call := func(_ context.Context, server string, _ Request) (Reply, error) {
		asked += server
		if server == "A" {
			return Reply{MovedTo: "B"}, nil
		}
		return Reply{}, failure
	}
	client := Client{Seeds: []string{"A"}, Call: call}
	for _, failure = range []error{nil, errors.New("down"), nil} {
		if _, err := client.Do(t.Context(), Request{Key: "cart"}); !errors.Is(err, failure) {
			t.Fatalf("got %v, want %v", err, failure)
		}
	}
	if asked != "ABBAB" {
		t.Fatalf("it asked %s", asked)
	}
}

func BenchmarkOwner(b *testing.B) {
	ring := NewRing([]string{"A", "B", "C", "D"})
	for b.Loop() {
		ring.Owner("cart:8")
	}
}
