package balance_test

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"demos/load-balancing/balance"
)

// A fleet has the instances a, b and c. The probe of a broken one hangs.
type fleet struct {
	*balance.Balancer
	broken sync.Map
}

func (f *fleet) config(minHealthy float64) balance.Config {
	return balance.Config{
		Probe: func(ctx context.Context, address string) error {
			if _, isBroken := f.broken.Load(address); isBroken {
				<-ctx.Done()
			}
			return ctx.Err()
		},
		Interval: 10 * time.Second, Timeout: time.Second, Fall: 3, Rise: 2, MinHealthy: minHealthy,
	}
}

func newFleet(t testing.TB, minHealthy float64) *fleet {
	f := &fleet{}
	var err error
	if f.Balancer, err = balance.New(f.config(minHealthy)); err != nil {
		t.Fatal(err)
	}
	f.Set([]string{"a", "b", "c"})
	f.ProbeAll(t.Context())
	return f
}

// probe makes one round for each argument, which names the broken instances.
func (f *fleet) probe(t *testing.T, rounds ...string) {
	for _, round := range rounds {
		f.broken.Clear()
		for _, address := range round {
			f.broken.Store(string(address), true)
		}
		f.ProbeAll(t.Context())
	}
}

// expect demands that exactly these instances get requests. The chance that 300 requests miss
// one of three is below 1e-50.
func (f *fleet) expect(t *testing.T, want string) {
	t.Helper()
	used := map[string]bool{}
	for range 300 {
		if address, done, err := f.Pick(); err == nil {
			used[address] = true
			done()
		}
	}
	if got := strings.Join(slices.Sorted(maps.Keys(used)), ""); got != want {
		t.Fatalf("requests go to %q, want %q", got, want)
	}
}

// hold leaves one request to the instance open.
func (f *fleet) hold(want string) (done func()) {
	for {
		address, done, _ := f.Pick()
		if address == want {
			return done
		}
		done()
	}
}

func TestTheBusiestInstanceIsAvoidedUntilItsRequestEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFleet(t, 0.5)
		done := f.hold("c")
		f.expect(t, "ab")
		done()
		done()
		f.expect(t, "abc")
		// The second call of done has not made the count negative.
		f.hold("c")
		f.expect(t, "ab")
	})
}

func TestOnlyResultsInARowChangeTheVerdict(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFleet(t, 0.5)
		f.probe(t, "a", "a", "", "a", "a")
		f.expect(t, "abc")
		f.probe(t, "a")
		f.expect(t, "bc")
		f.probe(t, "", "a", "")
		f.expect(t, "bc")
		f.probe(t, "")
		f.expect(t, "abc")
	})
}

func TestFailsOpenOnlyBelowTheThreshold(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		open := newFleet(t, 0.5)
		open.probe(t, "ab", "ab", "ab")
		open.expect(t, "abc")

		trusting := newFleet(t, 0)
		trusting.probe(t, "ab", "ab", "ab")
		trusting.expect(t, "c")
		trusting.probe(t, "abc", "abc", "abc")
		if _, _, err := trusting.Pick(); !errors.Is(err, balance.ErrNoInstance) {
			t.Fatalf("got %v, want ErrNoInstance", err)
		}
	})
}

func TestRunFindsAHangAfterThreeIntervalsAndATimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFleet(t, 0.5)
		f.broken.Store("a", true)
		go f.Run(t.Context())
		time.Sleep(31*time.Second - time.Millisecond)
		f.expect(t, "abc")
		time.Sleep(2 * time.Millisecond)
		f.expect(t, "bc")
	})
}

func TestSetKeepsWhatIsKnownAndProbesWhatIsNew(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFleet(t, 0.5)
		f.hold("c")
		f.Set([]string{"d", "c", "b", "c"})
		f.expect(t, "b")
		f.probe(t, "")
		f.expect(t, "bd")
	})
}

func TestBadSettingsAreRefused(t *testing.T) {
	for name, spoil := range map[string]func(*balance.Config){
		"no probe":     func(c *balance.Config) { c.Probe = nil },
		"long timeout": func(c *balance.Config) { c.Timeout = time.Hour },
		"no fall":      func(c *balance.Config) { c.Fall = 0 },
		"a percentage": func(c *balance.Config) { c.MinHealthy = 50 },
	} {
		config := new(fleet).config(0.5)
		spoil(&config)
		if _, err := balance.New(config); err == nil {
			t.Errorf("%s is accepted", name)
		}
	}
}

func BenchmarkPick(b *testing.B) {
	f := newFleet(b, 0.5)
	for b.Loop() {
		_, done, _ := f.Pick()
		done()
	}
}
