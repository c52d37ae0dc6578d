package canary_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"demos/releases/canary"
)

var policy = canary.Policy{
	Steps: []int{10, 50}, MinRequests: 10, MaxErrorRate: 0.1, FailedChecks: 2,
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// start begins release 1, from v1 to v2. Saving fails while *diskError is set.
func start(t testing.TB, diskError *error) *canary.Controller {
	c, err := canary.New(policy, canary.State{Stable: "v1"}, func(canary.State) error {
		return *diskError
	})
	must(t, err)
	must(t, c.Start(1, "v2"))
	return c
}

func record(c *canary.Controller, requests, failures int) {
	for i := range requests {
		c.Record(c.State(), "v2", i < failures)
	}
}

func expect(t *testing.T, c *canary.Controller, phase canary.Phase, share int, stable string) {
	t.Helper()
	if s := c.State(); s.Phase != phase || s.Share != share || s.Stable != stable {
		t.Fatalf("got %+v, want %s at %d %% with %s", s, phase, share, stable)
	}
}

func TestALargerShareOnlyAddsUsers(t *testing.T) {
	small := canary.State{Stable: "v1", Candidate: "v2", Share: 10}
	large := canary.State{Stable: "v1", Candidate: "v2", Share: 50}
	moves := map[string]int{}
	for i := range 2000 {
		moves[small.Route(fmt.Sprint(i))+large.Route(fmt.Sprint(i))]++
	}
	if moves["v2v1"] > 0 || moves["v2v2"] < 150 || moves["v2v2"] > 250 || moves["v1v2"] < 700 {
		t.Errorf("the users move so: %v", moves)
	}
}

func TestPromotionNeedsEnoughRequestsAtEachStep(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := start(t, new(error))
		go c.Run(t.Context(), time.Second)
		record(c, 9, 1)
		c.Record(c.State(), "v1", true)
		c.Record(canary.State{Release: 0}, "v2", true)
		time.Sleep(time.Minute + time.Millisecond)
		expect(t, c, canary.Running, 10, "v1")
		record(c, 1, 0)
		time.Sleep(time.Minute)
		expect(t, c, canary.Running, 50, "v1")
		record(c, 10, 0)
		time.Sleep(time.Second)
		expect(t, c, canary.Promoted, 0, "v2")
	})
}

func TestTheSecondFailedCheckRollsBackForGood(t *testing.T) {
	c := start(t, new(error))
	record(c, 10, 2)
	must(t, c.Check())
	expect(t, c, canary.Running, 10, "v1")
	if err := c.Start(2, "v3"); !errors.Is(err, canary.ErrConflict) {
		t.Errorf("a second release at once gives %v", err)
	}
	record(c, 10, 2)
	must(t, c.Check())
	must(t, c.Start(1, "v2"))
	expect(t, c, canary.RolledBack, 0, "v1")
}

func TestNothingChangesUnlessItIsSaved(t *testing.T) {
	var diskError error
	c := start(t, &diskError)
	record(c, 10, 0)
	diskError = errors.New("the disk is full")
	if err := c.Check(); !errors.Is(err, diskError) {
		t.Errorf("got %v", err)
	}
	expect(t, c, canary.Running, 10, "v1")
	diskError = nil
	must(t, c.Check())
	expect(t, c, canary.Running, 50, "v1")
}

func TestOpenContinuesButRefusesADamagedFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "release.json")
	c, err := canary.Open(path, policy, "v1")
	must(t, err)
	must(t, c.Start(1, "v2"))
	c, err = canary.Open(path, policy, "v0")
	must(t, err)
	expect(t, c, canary.Running, 10, "v1")
	must(t, os.WriteFile(path, []byte("{"), 0o600))
	if _, err := canary.Open(path, policy, "v1"); err == nil {
		t.Error("a damaged file was accepted")
	}
}

func TestBadPoliciesAreRefused(t *testing.T) {
	for _, bad := range []canary.Policy{
		{},
		{Steps: []int{50, 10}, MinRequests: 1, FailedChecks: 1},
		{Steps: []int{10}, MinRequests: 0, FailedChecks: 1},
		{Steps: []int{10}, MinRequests: 1, FailedChecks: 1, MaxErrorRate: 5},
	} {
		save := func(canary.State) error { return nil }
		if _, err := canary.New(bad, canary.State{Stable: "v1"}, save); err == nil {
			t.Errorf("%+v was accepted", bad)
		}
	}
}

func TestARefusedOpenLeavesNoFileThatSpoilsTheNext(t *testing.T) {
	path := filepath.Join(t.TempDir(), "release.json")
	if _, err := canary.Open(path, policy, ""); err == nil {
		t.Error("no stable version was accepted")
	}
	c, err := canary.Open(path, policy, "v1")
	must(t, err)
	expect(t, c, "", 0, "v1")
}

func TestAVersionThatTheFileWouldChangeIsRefused(t *testing.T) {
	path := filepath.Join(t.TempDir(), "release.json")
	if _, err := canary.Open(path, policy, "v\xff"); err == nil {
		t.Error("accepted as the stable version")
	}
	c, err := canary.Open(path, policy, "v1")
	must(t, err)
	if c.Start(1, "v\xff") == nil {
		t.Error("accepted as the candidate")
	}
}

func BenchmarkRouteAndRecord(b *testing.B) {
	c := start(b, new(error))
	for b.Loop() {
		state := c.State()
		c.Record(state, state.Route("user-1"), false)
	}
}
