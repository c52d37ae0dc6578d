package bft

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func key(i int) ed25519.PrivateKey {
	return ed25519.NewKeyFromSeed(bytes.Repeat([]byte{byte(i)}, ed25519.SeedSize))
}

func validator(t testing.TB, self, count int) *Validator {
	config := Config{
		Ledger: "coins", Marker: filepath.Join(t.TempDir(), "started"),
		Key: key(self), Timeout: time.Second, Pause: time.Minute,
		Propose: func(int) string { return "own" },
		IsValid: func(_ int, block string) bool { return block != "invalid" },
	}
	for i := range count {
		config.Validators = append(config.Validators, key(i).Public().(ed25519.PublicKey))
	}
	v, err := New(config)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

// from returns the message as each of these validators signs it.
func from(m Message, senders ...int) (signed []Message) {
	for _, m.From = range senders {
		m.Signature = ed25519.Sign(key(m.From), m.signed("coins"))
		signed = append(signed, m)
	}
	return signed
}

func tell(v *Validator, messages ...[]Message) {
	v.Receive(slices.Concat(messages...))
	v.settle()
}

func TestOnlyMoreThanTwoThirdsOfRealSignaturesCommit(t *testing.T) {
	v := validator(t, 0, 5)
	precommit := Message{Round: 1, Step: Precommit, Block: "A"}
	forged := from(precommit, 1)
	forged[0].From = 4
	again := precommit
	again.PolkaRound = 7
	tell(v, from(precommit, 1, 2, 3), from(again, 1), forged, []Message{{From: 9, Round: 1}})
	if blocks, _ := v.Ledger(); len(blocks) != 0 {
		t.Fatal("three of five have committed a block")
	}
	tell(v, from(precommit, 4), from(Message{Round: 1, Step: Precommit, Block: "B"}, 1))
	if blocks, convicted := v.Ledger(); len(blocks) != 1 || !slices.Equal(convicted, []int{1}) {
		t.Fatalf("blocks: %v, convicted: %v", blocks, convicted)
	}
}

func TestOnlyALaterPolkaOpensALock(t *testing.T) {
	v := validator(t, 0, 4)
	expect := func(round int, want string) {
		t.Helper()
		if !slices.ContainsFunc(v.all, func(m Message) bool {
			return m.From == 0 && m.Round == round && m.Step == Prevote && m.Block == want
		}) {
			t.Fatalf("no prevote for %q in round %d", want, round)
		}
	}
	tell(v, from(Message{Round: 1, Step: Propose, Block: "A"}, 1),
		from(Message{Round: 1, Step: Prevote, Block: "A"}, 1, 2))
	expect(1, "A")
	tell(v, from(Message{Round: 2, Step: Propose, Block: "B"}, 2),
		from(Message{Round: 2, Step: Prevote, Block: "B"}, 1, 2))
	expect(2, "")
	tell(v, from(Message{Round: 3, Step: Propose, Block: "B", PolkaRound: 2}, 3),
		from(Message{Round: 3, Step: Prevote, Block: "B"}, 1))
	if v.step != Propose {
		t.Fatal("it has believed in a polka that it has not seen")
	}
	tell(v, from(Message{Round: 2, Step: Prevote, Block: "B"}, 3))
	expect(3, "B")
}

func TestASilentProposerWastesOnlyItsRound(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		honest := []*Validator{validator(t, 0, 4), validator(t, 2, 4), validator(t, 3, 4)}
		for i, v := range honest {
			go v.Run(t.Context())
			// In a ring, each validator hears one of the others only by gossip.
			go v.Gossip(t.Context(), func(_ context.Context, messages []Message) error {
				honest[(i+1)%len(honest)].Receive(messages)
				return nil
			})
		}
		time.Sleep(time.Minute + 3*time.Second)
		for _, v := range honest {
			if blocks, _ := v.Ledger(); !slices.Equal(blocks, []string{"own"}) {
				t.Fatalf("validator %d has %v", v.self, blocks)
			}
		}
	})
}

func TestABlockOfAnyBytesSurvivesJSON(t *testing.T) {
	encoded, err := json.Marshal(from(Message{Round: 1, Step: Precommit, Block: "\xff"}, 1, 2, 3))
	var arrived []Message
	if err := errors.Join(err, json.Unmarshal(encoded, &arrived)); err != nil {
		t.Fatal(err)
	}
	v := validator(t, 0, 4)
	tell(v, arrived)
	if blocks, _ := v.Ledger(); !slices.Equal(blocks, []string{"\xff"}) {
		t.Fatalf("got %q", blocks)
	}
}

func TestABlockThatCouldStopTheGossipIsNotPassedOn(t *testing.T) {
	huge := strings.Repeat("x", MaxBlock+1)
	v := validator(t, 1, 4)
	v.config.Propose = func(int) string { return huge }
	v.Receive(from(Message{Round: 1, Step: Prevote, Block: huge}, 2))
	v.startRound(1)
	if len(v.all) > 0 {
		t.Fatalf("it would send %d such messages", len(v.all))
	}
}

func TestAValidatorThatHasForgottenItsVotesDoesNotStart(t *testing.T) {
	if _, err := New(validator(t, 0, 4).config); err == nil {
		t.Fatal("it has started again")
	}
}

func TestVotesOfAnotherLedgerDoNotCount(t *testing.T) {
	v := validator(t, 0, 4)
	v.config.Ledger = "shares"
	tell(v, from(Message{Round: 1, Step: Precommit, Block: "A"}, 1, 2, 3))
	if blocks, _ := v.Ledger(); len(blocks) != 0 {
		t.Fatalf("it has committed %q", blocks)
	}
}

// BenchmarkHeight is one validator's work for a block. The signatures of its peers count too.
func BenchmarkHeight(b *testing.B) {
	v := validator(b, 0, 4)
	for height := 0; b.Loop(); height++ {
		tell(v, from(Message{Height: height, Round: 1, Step: Prevote, Block: "A"}, 1, 2, 3),
			from(Message{Height: height, Round: 1, Step: Precommit, Block: "A"}, 1, 2, 3))
	}
}
