package paxos

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func create(t testing.TB) string {
	folder := t.TempDir()
	must(t, Create(folder))
	return folder
}

func open(t testing.TB, folder string) *Acceptor {
	acceptor, err := OpenAcceptor(folder)
	must(t, err)
	t.Cleanup(func() { acceptor.Close() })
	return acceptor
}

func accept(t testing.TB, a *Acceptor, round uint64, value string) State {
	state, err := a.Handle(t.Context(), Request{"x", Ballot{round, "old"}, true, value})
	must(t, err)
	return state
}

func silent(ctx context.Context, _ Request) (State, error) {
	<-ctx.Done()
	return State{}, ctx.Err()
}

func TestTheVoteWithTheHighestBallotIsAdopted(t *testing.T) {
	for _, rounds := range [][2]uint64{{1, 7}, {7, 1}} {
		synctest.Test(t, func(t *testing.T) {
			local, other := open(t, create(t)), open(t, create(t))
			accept(t, local, rounds[0], fmt.Sprint("from ", rounds[0]))
			accept(t, other, rounds[1], fmt.Sprint("from ", rounds[1]))
			p, _ := NewProposer("p", local, []Peer{other.Handle, silent}, time.Second)
			if chosen, err := p.Propose(t.Context(), "x", "mine"); chosen != "from 7" {
				t.Errorf("got %q, %v", chosen, err)
			}
			time.Sleep(time.Second) // The calls of the silent acceptor end.
		})
	}
}

func TestAMinorityChoosesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, _ := NewProposer("p", open(t, create(t)), []Peer{silent}, time.Second)
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
		defer cancel()
		if chosen, err := p.Propose(ctx, "x", "A"); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("got %q, %v", chosen, err)
		}
		time.Sleep(time.Second)
	})
}

func TestAVoteIsAPromiseThatSurvivesARestart(t *testing.T) {
	folder := create(t)
	before := open(t, folder)
	accept(t, before, 2, "B")
	must(t, before.Close())
	if state := accept(t, open(t, folder), 1, "A"); state.Value != "B" {
		t.Fatalf("a lower ballot has left %+v", state)
	}
}

func TestNoBallotIsUsedTwice(t *testing.T) {
	folder := create(t)
	before := open(t, folder)
	first, _ := before.nextBallot("x", "p", 0)
	must(t, before.Close())
	second, err := open(t, folder).nextBallot("x", "p", 0)
	if err != nil || second.Compare(first) <= 0 {
		t.Fatalf("got %v after %v, %v", second, first, err)
	}
}

func TestADamagedAcceptorDoesNotVote(t *testing.T) {
	a := open(t, create(t))
	must(t, os.WriteFile(a.path("x"), nil, 0o600))
	if state, err := a.Handle(t.Context(), Request{Name: "x", Ballot: Ballot{1, "p"}}); err == nil {
		t.Fatalf("got %+v", state)
	}
}

func TestTwoAcceptorsCannotShareAFolder(t *testing.T) {
	folder := create(t)
	first := open(t, folder)
	if _, err := OpenAcceptor(folder); err == nil {
		t.Fatal("the folder was opened twice")
	}
	must(t, first.Close())
	if _, err := first.Handle(t.Context(), Request{Name: "x", Ballot: Ballot{1, "p"}}); err == nil {
		t.Fatal("it votes without its lock")
	}
}

func TestWhatMightNotReachTheOthersIsRefused(t *testing.T) {
	local := open(t, create(t))
	if _, err := NewProposer("\xff", local, nil, time.Second); err == nil {
		t.Error("an ID that is not UTF-8 was accepted")
	}
	p, _ := NewProposer("p", local, nil, time.Second)
	for _, value := range []string{"\xff", strings.Repeat("x", maxSize)} {
		if _, err := p.Propose(t.Context(), "x", value); !errors.Is(err, ErrInvalid) {
			t.Errorf("%.9q was accepted", value)
		}
	}
}

func TestAChangedDigitIsNoticed(t *testing.T) {
	a := open(t, create(t))
	accept(t, a, 7, "B")
	content, err := os.ReadFile(a.path("x"))
	must(t, err)
	changed := strings.ReplaceAll(string(content), `"round":7`, `"round":3`)
	must(t, os.WriteFile(a.path("x"), []byte(changed), 0o600))
	if state, err := a.Handle(t.Context(), Request{"x", Ballot{5, "p"}, true, "A"}); err == nil {
		t.Fatalf("got %+v", state)
	}
}

func TestAnAcceptorThatHasLostItsFolderDoesNotStart(t *testing.T) {
	if _, err := OpenAcceptor(t.TempDir()); err == nil {
		t.Fatal("an empty folder was opened")
	}
}

// BenchmarkPropose has two acceptors and no network, and so measures mostly the disk.
func BenchmarkPropose(b *testing.B) {
	others := []Peer{open(b, create(b)).Handle}
	p, _ := NewProposer("p", open(b, create(b)), others, time.Minute)
	for i := 0; b.Loop(); i++ {
		_, err := p.Propose(b.Context(), fmt.Sprint(i), "A")
		must(b, err)
	}
}
