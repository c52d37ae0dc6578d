package raft

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

var members = []string{"http://a", "http://b", "http://c"}

func init() { slog.SetDefault(slog.New(slog.DiscardHandler)) }

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// A counter counts the commands that it has applied.
type counter struct{ count int }

func (c *counter) Apply(uint64, json.RawMessage) any  { c.count++; return c.count }
func (c *counter) Snapshot() (json.RawMessage, error) { return json.Marshal(c.count) }
func (c *counter) Restore(data json.RawMessage) error { return json.Unmarshal(data, &c.count) }

func open(t testing.TB, folder, self string, members []string, client *http.Client) *Node {
	disk, saved, err := OpenDisk(folder, true)
	must(t, err)
	t.Cleanup(func() { disk.Close() })
	disk.UnsafeNoSync = true // These tests cut no power.
	config := Config{self, members, 100 * time.Millisecond, time.Second, 8, client, nil}
	n, err := New(config, disk, saved, &counter{})
	must(t, err)
	return n
}

func run(t testing.TB, n *Node) {
	var running sync.WaitGroup
	running.Go(func() { n.Run(t.Context()) })
	t.Cleanup(running.Wait)
}

// A cluster passes messages in memory.
type cluster struct {
	nodes  map[string]*Node
	cutOff sync.Map
}

type link struct {
	*cluster
	from string
}

func (l link) RoundTrip(r *http.Request) (*http.Response, error) {
	to := "http://" + r.URL.Host
	for _, end := range []string{l.from, to} {
		if _, isCut := l.cutOff.Load(end); isCut {
			return nil, errors.New("cut")
		}
	}
	answer := httptest.NewRecorder()
	l.nodes[to].Handler().ServeHTTP(answer, r)
	return answer.Result(), nil
}

func start(t *testing.T) *cluster {
	c := &cluster{nodes: map[string]*Node{}}
	for _, self := range members {
		c.nodes[self] = open(t, t.TempDir(), self, members, &http.Client{Transport: link{c, self}})
	}
	for _, n := range c.nodes {
		run(t, n)
	}
	return c
}

// settled waits, and returns a server with this role.
func (c *cluster) settled(t *testing.T, role Role) *Node {
	time.Sleep(10 * time.Second)
	for _, n := range c.nodes {
		if n.Status().Role == role {
			return n
		}
	}
	t.Fatalf("there is no %s", role)
	return nil
}

func TestALeaderThatIsCutOffNeitherWritesNorReads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := start(t)
		old := c.settled(t, Leader)
		c.cutOff.Store(old.config.Self, true)
		read := make(chan error)
		go func() { read <- old.ReadIndex(t.Context()) }()
		_, err := old.Propose(t.Context(), "lost")
		if readErr := <-read; !errors.Is(err, ErrUnknown) || !errors.Is(readErr, ErrNotLeader) {
			t.Fatalf("the write got %v, and the read %v", err, readErr)
		}
		successor := c.settled(t, Leader)
		c.cutOff.Clear()
		must(t, successor.ReadIndex(t.Context()))
		if count, err := successor.Propose(t.Context(), "kept"); count != 1 {
			t.Fatalf("got %v, %v, want the first command", count, err)
		}
	})
}

func TestALateFollowerGetsASnapshotAndForcesNoElection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := start(t)
		leader := c.settled(t, Leader)
		late := c.settled(t, Follower)
		term := leader.Status().Term
		c.cutOff.Store(late.config.Self, true)
		for range 10 {
			_, err := leader.Propose(t.Context(), "add")
			must(t, err)
		}
		time.Sleep(5 * time.Second)
		c.cutOff.Clear()
		time.Sleep(time.Second)
		want := Status{Follower, term, leader.Status().Commit, 1}
		if got := late.Status(); got != want || late.machine.(*counter).count != 10 {
			t.Fatalf("got %+v and %+v, want %+v", got, late.machine, want)
		}
	})
}

func TestAVoteSurvivesARestartAndNeedsAnUpToDateLog(t *testing.T) {
	folder := t.TempDir()
	n := open(t, folder, members[0], members, nil)
	n.save(Entry{Index: 1, Term: 2})
	expect := func(want bool, request voteRequest) {
		t.Helper()
		if reply, err := n.onRequestVote(request); err != nil || reply.Granted != want {
			t.Fatalf("%+v got %+v, %v", request, reply, err)
		}
	}
	expect(false, voteRequest{Term: 3, Candidate: "c", LastIndex: 9, LastTerm: 1})
	expect(true, voteRequest{Term: 3, Candidate: "b", LastIndex: 1, LastTerm: 2})
	must(t, n.disk.Close())
	n = open(t, folder, members[0], members, nil)
	expect(false, voteRequest{Term: 3, Candidate: "c", LastIndex: 1, LastTerm: 2})
}

func TestCopiesOfAnOlderTermCommitNothing(t *testing.T) {
	n := open(t, t.TempDir(), members[0], members, nil)
	n.become(Leader, 3)
	n.save(Entry{Index: 1, Term: 1}, Entry{Index: 2, Term: 3})
	for match, want := range []uint64{0, 0, 2} {
		n.followers = []*follower{{match: uint64(match)}, {}}
		if n.advanceCommit(); n.commit != want {
			t.Fatalf("a majority has %d, and the commit index is %d", match, n.commit)
		}
	}
}

func TestOnlyAConflictCutsTheLog(t *testing.T) {
	n := open(t, t.TempDir(), members[0], members, nil)
	entries := []Entry{{Index: 1, Term: 1}, {Index: 2, Term: 1}, {Index: 3, Term: 1}}
	for _, step := range []struct {
		request appendRequest
		last    uint64
	}{
		{appendRequest{Term: 1, Entries: entries}, 3},
		{appendRequest{Term: 1, Entries: entries[:1]}, 3},
		{appendRequest{2, 1, 1, 9, []Entry{{Index: 2, Term: 2}}}, 2},
	} {
		reply, err := n.onAppendEntries(step.request)
		if err != nil || !reply.Success || n.log.last().Index != step.last {
			t.Fatalf("%+v got %+v, %v, and left %v", step.request, reply, err, n.log)
		}
	}
}

func TestATornEndIsDroppedAndOtherDamageRefused(t *testing.T) {
	n := open(t, t.TempDir(), members[0], members, nil)
	n.save(Entry{Index: 1, Term: 1})
	n.save(Entry{Index: 2, Term: 1})
	content, err := os.ReadFile(n.disk.path)
	must(t, err)
	lines := slices.Collect(bytes.Lines(content))
	for cut := 1; cut <= len(lines[2]); cut++ {
		if state, err := replay(content[:len(content)-cut]); err != nil || len(state.Entries) != 1 {
			t.Fatalf("without %d bytes: %+v, %v", cut, state, err)
		}
	}
	content[len(lines[0])+20] ^= 1
	if _, err := replay(content); !errors.Is(err, ErrDamaged) {
		t.Fatalf("got %v, want ErrDamaged", err)
	}
}

func TestAServerWhoseDiskFailsPromisesNothing(t *testing.T) {
	n := open(t, t.TempDir(), members[0], members, nil)
	must(t, n.disk.file.Close())
	_, err := n.onRequestVote(voteRequest{Term: 1, Candidate: "b"})
	if err == nil || !errors.Is(n.Run(context.Background()), os.ErrClosed) {
		t.Fatal("the server has carried on")
	}
}

func TestACommandThatCouldBlockABatchIsRefused(t *testing.T) {
	n := open(t, t.TempDir(), members[0], members[:1], nil)
	n.become(Candidate, 1)
	n.becomeLeader(t.Context(), 1)
	_, err := n.Propose(t.Context(), strings.Repeat("x", MaxCommand))
	if !errors.Is(err, ErrTooLarge) || n.log.last().Command != nil {
		t.Fatalf("got %v, and the log ends at %d", err, n.log.last().Index)
	}
}

func TestAServerThatHasLostItsLogDoesNotStart(t *testing.T) {
	folder := t.TempDir()
	if _, _, err := OpenDisk(folder, false); err == nil {
		t.Fatal("an empty folder was opened")
	}
	for _, isNew := range []bool{true, false} {
		disk, _, err := OpenDisk(folder, isNew)
		must(t, err)
		must(t, disk.Close())
	}
}

// BenchmarkPropose measures a group of one, and so mostly the disk.
func BenchmarkPropose(b *testing.B) {
	n := open(b, b.TempDir(), members[0], members[:1], nil)
	n.disk.UnsafeNoSync = false
	n.config.SnapshotEvery = 10_000
	n.become(Candidate, 1)
	n.becomeLeader(b.Context(), 1)
	for b.Loop() {
		_, err := n.Propose(b.Context(), "add")
		must(b, err)
	}
}
