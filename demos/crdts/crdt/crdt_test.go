package crdt

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"testing"
	"testing/synctest"
	"time"
)

// checkLaws merges the states that three replicas reach by random changes and merges.
func checkLaws[T State[T]](t *testing.T, change func(*rand.Rand, string, T) T) {
	random := rand.New(rand.NewPCG(1, 2))
	var replicas [3]T
	for range 200 {
		i := random.IntN(3)
		replicas[i] = change(random, strconv.Itoa(i), replicas[i])
		if random.IntN(3) == 0 {
			replicas[i] = replicas[i].Merge(replicas[random.IntN(3)])
		}
		a, b, c := replicas[i], replicas[(i+1)%3], replicas[(i+2)%3]
		for law, sides := range map[string][2]T{
			"commutative": {a.Merge(b), b.Merge(a)},
			"associative": {a.Merge(b).Merge(c), a.Merge(b.Merge(c))},
			"idempotent":  {a.Merge(a), a},
		} {
			if fmt.Sprint(sides[0]) != fmt.Sprint(sides[1]) {
				t.Fatalf("not %s: %v", law, sides)
			}
		}
	}
}

func TestMergesObeyTheThreeLaws(t *testing.T) {
	checkLaws(t, func(random *rand.Rand, id string, c Counter) Counter {
		return c.Add(id, random.Int64N(9)-4)
	})
	checkLaws(t, func(random *rand.Rand, id string, s Set) Set {
		item := strconv.Itoa(random.IntN(3))
		if random.IntN(2) == 0 {
			return s.Remove(item)
		}
		return s.Add(id, item)
	})
}

func TestARemovalCoversOnlyWhatItHasSeen(t *testing.T) {
	both := Set{}.Add("n1", "kettle").Add("n1", "mug")
	merged := both.Remove("kettle").Remove("mug").Merge(both.Add("n2", "mug"))
	if !slices.Equal(merged.Items(), []string{"mug"}) || len(both.Items()) != 2 {
		t.Fatalf("merged to %v, from %v", merged, both)
	}
}

func TestAReplicaThatLosesItsFileOrGetsAnOldOneLosesNoSale(t *testing.T) {
	path := filepath.Join(t.TempDir(), "state")
	sell := func(amount int64) Counter {
		r, err := Open[Counter](path)
		if err == nil {
			err = r.Update(func(id string, c Counter) Counter { return c.Add(id, amount) })
		}
		if err != nil {
			t.Fatal(err)
		}
		defer r.Close()
		return r.State()
	}
	sell(6)
	backup, err := os.ReadFile(path)
	before := sell(2)
	if err := errors.Join(err, os.WriteFile(path, backup, 0o600)); err != nil {
		t.Fatal(err)
	}
	before = before.Merge(sell(1))
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	if merged := before.Merge(sell(3)); merged.Value().Int64() != 12 {
		t.Fatalf("merged to %v", merged)
	}
}

func TestFollowOutlastsAPeerThatHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, err := Open[Counter](filepath.Join(t.TempDir(), "state"))
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), 3500*time.Millisecond)
		defer cancel()
		pulls := 0
		Follow(ctx, r, func(ctx context.Context) (Counter, error) {
			if pulls++; pulls == 1 {
				<-ctx.Done()
				return nil, errors.New("no answer")
			}
			return Counter{}.Add("n2", 2), nil
		}, time.Second)
		if pulls != 4 || r.State().Value().Int64() != 2 {
			t.Fatalf("%d pulls gave %v", pulls, r.State())
		}
	})
}

func TestAnItemOfAnyBytesSurvivesJSON(t *testing.T) {
	items := []string{"", "100% + tax", "mug", "\xfe", "\xff"}
	var ours, theirs Set
	for _, item := range items {
		ours = ours.Add("n1", item)
	}
	encoded, err := json.Marshal(ours)
	if err := errors.Join(err, json.Unmarshal(encoded, &theirs)); err != nil {
		t.Fatal(err)
	}
	if got := ours.Merge(theirs).Remove("\xff").Items(); !slices.Equal(got, items[:4]) {
		t.Fatalf("got %q", got)
	}
}

func TestTwoReplicasCannotShareAFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "state")
	first, err := Open[Counter](path)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := Open[Counter](path); err == nil {
		t.Fatal("the file was opened twice")
	}
	first.Close()
	if first.Update(func(id string, c Counter) Counter { return c.Add(id, 1) }) == nil {
		t.Fatal("it writes without its lock")
	}
}

func TestACounterDoesNotOverflow(t *testing.T) {
	for amount, want := range map[int64]string{
		math.MaxInt64: "27670116110564327421",
		math.MinInt64: "-27670116110564327424",
	} {
		var theirs Counter
		encoded, err := json.Marshal(Counter{}.Add("n1", amount).Add("n1", amount))
		if err := errors.Join(err, json.Unmarshal(encoded, &theirs)); err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(Counter{}.Add("n2", amount).Merge(theirs).Value()); got != want {
			t.Errorf("three times %d are %s", amount, got)
		}
	}
}

func BenchmarkMergeSetsOf100(b *testing.B) {
	var ours, theirs Set
	for i := range 100 {
		ours = ours.Add("n1", strconv.Itoa(i))
		theirs = theirs.Add("n2", strconv.Itoa(i+50))
	}
	for b.Loop() {
		ours.Merge(theirs)
	}
}
