package kv_test

import (
	"encoding/json"
	"errors"
	"testing"

	"demos/raft/kv"
)

func apply(store *kv.Store, index uint64, command kv.Command) any {
	encoded, _ := json.Marshal(command)
	return store.Apply(index, encoded)
}

func TestARepeatedCommandHasNoEffectAlsoAfterASnapshot(t *testing.T) {
	store := kv.New()
	swap := kv.Command{Op: kv.CAS, Key: "x", From: "1", Value: "2", Session: 1, Seq: 1}
	apply(store, 1, kv.Command{Op: kv.Open})
	apply(store, 2, kv.Command{Op: kv.Write, Key: "x", Value: "1"})
	apply(store, 3, swap)
	apply(store, 4, kv.Command{Op: kv.Write, Key: "x", Value: "1"})

	snapshot, _ := store.Snapshot()
	restored := kv.New()
	if err := restored.Restore(snapshot); err != nil {
		t.Fatal(err)
	}
	result := apply(restored, 5, swap)
	if value, _ := restored.Get("x"); result != (kv.Result{OK: true}) || value != "1" {
		t.Fatalf("got %v, and x is %s", result, value)
	}
}

func TestTheSessionThatWasIdleLongestIsForgotten(t *testing.T) {
	store := kv.New()
	for index := range uint64(kv.MaxSessions) {
		apply(store, index+1, kv.Command{Op: kv.Open})
	}
	apply(store, 2000, kv.Command{Op: kv.Write, Session: 1, Seq: 1})
	apply(store, 2001, kv.Command{Op: kv.Open})
	used := apply(store, 2002, kv.Command{Op: kv.Write, Session: 1, Seq: 2})
	idle := apply(store, 2003, kv.Command{Op: kv.Write, Session: 2, Seq: 1})
	if used != (kv.Result{OK: true}) || idle != kv.ErrForgotten {
		t.Fatalf("the used session got %v, and the idle one %v", used, idle)
	}
}

func TestACommandThatJSONWouldChangeIsNotEncoded(t *testing.T) {
	for _, command := range []kv.Command{{Key: "\xff"}, {From: "\xff"}, {Value: "\xff"}} {
		if encoded, err := json.Marshal(command); !errors.Is(err, kv.ErrNotUTF8) {
			t.Errorf("%+v became %s", command, encoded)
		}
	}
}
