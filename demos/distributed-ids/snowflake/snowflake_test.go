package snowflake

import (
	"context"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"
)

// A machine is a clock and a store that a test controls.
type machine struct {
	clock, mark int64
	saves       int
	broken      error
}

func (m *machine) Load(context.Context) (int64, error) { return m.mark, nil }

func (m *machine) Save(_ context.Context, mark int64) error {
	if m.broken == nil {
		m.mark = mark
		m.saves++
	}
	return m.broken
}

func (m *machine) start(t testing.TB) *Generator {
	g, err := New(t.Context(), 7, m, func() time.Time { return time.UnixMilli(Epoch + m.clock) })
	if err != nil {
		t.Fatal(err)
	}
	return g
}

func open(t testing.TB) *File {
	path := filepath.Join(t.TempDir(), "mark")
	if err := CreateFile(path); err != nil {
		t.Fatal(err)
	}
	file, err := OpenFile(path)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { file.Close() })
	return file
}

func next(t testing.TB, g *Generator) ID {
	id, err := g.Next(t.Context())
	if err != nil {
		t.Error(err)
	}
	return id
}

func TestIDsAscendWhateverTheClockDoesAndAcrossRestarts(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	m := &machine{}
	g := m.start(t)
	last := ID(-1)
	for range 10_000 {
		m.clock += random.Int64N(601) - 295
		if random.IntN(10) == 0 {
			g = m.start(t)
		}
		id := next(t, g)
		if id <= last {
			t.Fatalf("%v follows %v", id, last)
		}
		last = id
	}
}

func TestConcurrentCallersOverflowIntoTheNextMillisecond(t *testing.T) {
	g := (&machine{clock: 1500}).start(t)
	ids := make([]ID, 4098)
	var callers sync.WaitGroup
	for part := range slices.Chunk(ids, 1000) {
		callers.Go(func() {
			for i := range part {
				part[i] = next(t, g)
			}
		})
	}
	callers.Wait()
	slices.Sort(ids)
	if ids = slices.Compact(ids); len(ids) != 4098 || ids[4097].String() != "1501-7-1" {
		t.Fatalf("%d different IDs, up to %v", len(ids), ids[len(ids)-1])
	}
}

func TestTheMarkIsSavedTwiceASecond(t *testing.T) {
	m := &machine{}
	for g := m.start(t); m.clock < 1000; m.clock++ {
		next(t, g)
	}
	if m.saves != 2 {
		t.Fatalf("%d saves", m.saves)
	}
}

func TestQuickRestartsDoNotPushTheMarkFarAhead(t *testing.T) {
	m := &machine{}
	for range 10 {
		next(t, m.start(t))
	}
	if m.mark > reserve+10 {
		t.Fatalf("the mark is %d", m.mark)
	}
}

func TestNoIDLeavesBeforeItsMarkIsSaved(t *testing.T) {
	m := &machine{broken: errors.New("broken")}
	g := m.start(t)
	for range 2 {
		if id, err := g.Next(t.Context()); !errors.Is(err, m.broken) {
			t.Fatalf("got %v, %v", id, err)
		}
	}
}

func TestFieldsThatDoNotFitAreRefused(t *testing.T) {
	if _, err := New(t.Context(), MaxWorker+1, &machine{}, time.Now); err == nil {
		t.Error("the worker number was accepted")
	}
	if id, err := (&machine{clock: maxTimestamp + 1}).start(t).Next(t.Context()); err == nil {
		t.Errorf("got %v", id)
	}
}

func TestAFileKeepsItsMarkAndNoticesDamage(t *testing.T) {
	file := open(t)
	saveErr := file.Save(t.Context(), 2000)
	if mark, err := file.Load(t.Context()); mark != 2000 {
		t.Fatalf("got %d, %v, %v", mark, saveErr, err)
	}
	if err := os.Truncate(file.path, 0); err != nil {
		t.Fatal(err)
	}
	if _, err := file.Load(t.Context()); err == nil {
		t.Fatal("an empty file was accepted")
	}
}

func TestTwoGeneratorsCannotShareAFile(t *testing.T) {
	if _, err := OpenFile(open(t).path); err == nil {
		t.Fatal("the file was opened twice")
	}
}

func TestAGeneratorThatHasLostItsMarkDoesNotStart(t *testing.T) {
	file := open(t)
	if CreateFile(file.path) == nil {
		t.Error("a mark was set back to 0")
	}
	if err := os.Remove(file.path); err != nil {
		t.Fatal(err)
	}
	if _, err := New(t.Context(), 7, file, time.Now); err == nil {
		t.Error("it has started")
	}
}

func BenchmarkNext(b *testing.B) {
	g, err := New(b.Context(), 7, open(b), time.Now)
	if err != nil {
		b.Fatal(err)
	}
	for b.Loop() {
		next(b, g)
	}
}
