package shard

import (
	"context"
	"errors"
	"strconv"
	"strings"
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

var onlyA = []string{"A"}

func TestAMoveSurvivesALostAnswerAndARestart(t *testing.T) {
	ctx, paths := t.Context(), map[string]string{"A": create(t), "B": create(t)}
	servers := map[string]*Server{}
	lost := errors.New("the answer is lost")
	open := func(name string) {
		send := func(ctx context.Context, to string, handover Handover) error {
			return errors.Join(servers[to].Receive(ctx, handover), lost)
		}
		config := Config{Name: name, Founders: []string{"A"}, Send: send}
		s, err := Open(paths[name], config)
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
		got, err := servers[server].Do(ctx, Request{key, value, onlyA})
		if err != nil || got != want {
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
	must(t, servers["A"].Close())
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

func openAlone(t *testing.T, path, name string, founders ...string) (*Server, error) {
	send := func(context.Context, string, Handover) error { return errors.New("alone") }
	s, err := Open(path, Config{Name: name, Founders: founders, Send: send})
	if err == nil {
		t.Cleanup(func() { s.Close() })
	}
	return s, err
}

func TestARequestThatJSONWouldChangeIsRefused(t *testing.T) {
	s, err := openAlone(t, create(t), "A", "A")
	must(t, err)
	agree := func(context.Context, string, Request) (Reply, error) { return Reply{}, nil }
	client := Client{Seeds: []string{"A"}, Call: agree}
	for _, request := range []Request{{"\xff", nil, onlyA}, {"cart", new("\xff"), onlyA}} {
		_, serverErr := s.Do(t.Context(), request)
		if _, err := client.Do(t.Context(), request); err == nil || serverErr == nil {
			t.Errorf("for %q the client says %v, and the server %v", request.Key, err, serverErr)
		}
	}
}

func TestASlotStaysSmallEnoughToMove(t *testing.T) {
	s, err := openAlone(t, create(t), "A", "A")
	must(t, err)
	large := strings.Repeat("x", MaxSlotBytes*2/3)
	// To replace a value takes no more room.
	for range 2 {
		_, err := s.Do(t.Context(), Request{"cart", &large, onlyA})
		must(t, err)
	}
	neighbour := "cart+"
	for SlotOf(neighbour) != SlotOf("cart") {
		neighbour += "+"
	}
	if _, err := s.Do(t.Context(), Request{neighbour, &large, onlyA}); !errors.Is(err, ErrRefused) {
		t.Fatal("the slot has grown beyond its limit")
	}
}

func TestAServerWithoutANameGetsNoSlots(t *testing.T) {
	path := create(t)
	if _, err := openAlone(t, path, "A", "A", ""); err == nil {
		t.Fatal("it was accepted as a founder")
	}
	s, err := openAlone(t, path, "A", "A")
	must(t, err)
	if _, err := s.Adopt(t.Context(), Plan{1, []string{"A", ""}}); err == nil {
		t.Fatal("it was accepted in a plan")
	}
}

func TestAFileKeepsItsNameAndItsFounders(t *testing.T) {
	path := create(t)
	s, err := openAlone(t, path, "A", "A", "B")
	must(t, err)
	must(t, s.Close())
	if _, err := openAlone(t, path, "A", "A", "B", "C"); err == nil {
		t.Error("other founders were accepted")
	}
	if _, err := openAlone(t, path, "B", "A", "B"); err == nil {
		t.Error("another name was accepted")
	}
	_, err = openAlone(t, path, "A", "B", "A")
	must(t, err)
}

func TestAClientLeavesACircleOfRedirects(t *testing.T) {
	calls := 0
	redirect := func(context.Context, string, Request) (Reply, error) {
		if calls++; calls > 1000 {
			t.Fatal("it does not give up")
		}
		return Reply{MovedTo: "A"}, nil
	}
	client := Client{Seeds: []string{"A"}, Call: redirect}
	if _, err := client.Do(t.Context(), Request{Key: "cart"}); err == nil {
		t.Fatal("it reports success")
	}
}

func TestNoMoveBeginsAfterTheContextHasEnded(t *testing.T) {
	s, err := openAlone(t, create(t), "A", "A")
	must(t, err)
	s.targets[SlotOf("cart")] = "B"
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := s.Rebalance(ctx, time.Minute); err == nil || s.slots[SlotOf("cart")].IsMoving {
		t.Fatalf("got %v, and %+v", err, s.slots[SlotOf("cart")])
	}
}

func TestAServerWithOtherFoundersTakesNeitherWritesNorSlots(t *testing.T) {
	s, err := openAlone(t, create(t), "B", "B")
	must(t, err)
	call := func(ctx context.Context, _ string, r Request) (Reply, error) { return s.Do(ctx, r) }
	client := Client{Founders: onlyA, Seeds: []string{"B"}, Call: call}
	_, writeErr := client.Do(t.Context(), Request{Key: "cart", Value: new("mug")})
	moveErr := s.Receive(t.Context(), Handover{Slot: Slot{Epoch: 1, Owner: "B"}, Founders: onlyA})
	if !errors.Is(writeErr, ErrRefused) || !errors.Is(moveErr, ErrRefused) {
		t.Fatalf("got %v and %v", writeErr, moveErr)
	}
}

func TestAJournalOfAnotherNumberOfSlotsIsRefused(t *testing.T) {
	path := create(t)
	s, err := openAlone(t, path, "A", "A")
	must(t, err)
	must(t, s.save(change{Origin: strings.Replace(s.origin, strconv.Itoa(Slots), "7", 1)}))
	must(t, s.Close())
	if _, err := openAlone(t, path, "A", "A"); err == nil {
		t.Fatal("it was opened")
	}
}

func BenchmarkOwner(b *testing.B) {
	ring := NewRing([]string{"A", "B", "C", "D"})
	for b.Loop() {
		ring.Owner("cart:8")
	}
}
