package settings_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"demos/configuration/settings"
)

type limit int

func (l limit) Validate() error {
	if l < 0 {
		return errors.New("negative")
	}
	return nil
}

type client = settings.Client[limit]

func offer(c *client, number int64, values string) error {
	c.Fetch = func(context.Context, int64) (settings.Document, error) {
		return settings.Document{Number: number, Values: []byte(values)}, nil
	}
	return c.Poll(context.Background())
}

func TestOnlyANewerValidRevisionIsAdopted(t *testing.T) {
	var c client
	for _, step := range []struct {
		number    int64
		values    string
		isRefused bool
		want      limit
	}{
		{2, "20", false, 20},
		{1, "10", false, 20},
		{3, "-1", true, 20},
		{4, `"many"`, true, 20},
		{5, "null", true, 20},
		{6, "10", false, 10},
	} {
		err := offer(&c, step.number, step.values)
		if (err != nil) != step.isRefused || c.Current().Values != step.want {
			t.Fatalf("after %v: %v, error %v", step, c.Current(), err)
		}
	}
}

func TestOnlyARevisionThatLastsAndWorksIsSaved(t *testing.T) {
	file := filepath.Join(t.TempDir(), "settings.json")
	c := client{File: file, Works: func(number int64) bool { return number != 2 }}
	err := errors.Join(
		offer(&c, 1, "10"), c.Checkpoint(), c.Checkpoint(),
		offer(&c, 2, "0"), c.Checkpoint(), c.Checkpoint(),
		offer(&c, 3, "30"), c.Checkpoint(),
	)
	restarted := client{File: file}
	if err := errors.Join(err, restarted.Load()); err != nil {
		t.Fatal(err)
	}
	if got := restarted.Current(); got == nil || got.Number != 1 {
		t.Fatalf("loaded %v, want revision 1", got)
	}
}

func TestADamagedFileIsReported(t *testing.T) {
	c := client{File: filepath.Join(t.TempDir(), "settings.json")}
	if err := os.WriteFile(c.File, []byte(`{"number": 1, "val`), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := c.Load(); err == nil || c.Current() != nil {
		t.Fatalf("loaded %v, error %v", c.Current(), err)
	}
}

func TestRunOutlastsAnOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		back := time.Now().Add(time.Second)
		c := client{Works: func(int64) bool { return true }}
		c.Fetch = func(context.Context, int64) (settings.Document, error) {
			if time.Sleep(100 * time.Millisecond); time.Now().Before(back) {
				return settings.Document{}, errors.New("down")
			}
			return settings.Document{Number: 1, Values: []byte("10")}, nil
		}
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
		defer cancel()
		if err := c.Run(ctx, time.Second); err != nil || c.Current() == nil {
			t.Fatalf("has %v, error %v", c.Current(), err)
		}
	})
}

type oldValues struct{ Size int }
type newValues struct{ Size, Depth int }

func (oldValues) Validate() error { return nil }
func (newValues) Validate() error { return nil }

func TestTheFileKeepsFieldsThatOnlyTheNextVersionKnows(t *testing.T) {
	file := filepath.Join(t.TempDir(), "settings.json")
	old := settings.Client[oldValues]{File: file, Works: func(int64) bool { return true }}
	old.Fetch = func(context.Context, int64) (settings.Document, error) {
		return settings.Document{Number: 1, Values: []byte(`{"Size": 1, "Depth": 2}`)}, nil
	}
	next := settings.Client[newValues]{File: file}
	err := errors.Join(old.Poll(t.Context()), old.Checkpoint(), old.Checkpoint(), next.Load())
	if err != nil || next.Current().Values.Depth != 2 {
		t.Fatalf("loaded %v, error %v", next.Current(), err)
	}
}

func TestACentreThatAnswersAtOnceIsNotFlooded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		fetches := 0
		c := client{Works: func(int64) bool { return true }}
		c.Fetch = func(context.Context, int64) (settings.Document, error) {
			fetches++
			time.Sleep(time.Millisecond)
			return settings.Document{Number: 1, Values: []byte("10")}, nil
		}
		if err := c.Run(ctx, time.Second); err != nil || fetches > 20 {
			t.Fatalf("%d fetches, error %v", fetches, err)
		}
	})
}

func BenchmarkCurrent(b *testing.B) {
	var c client
	if err := offer(&c, 1, "10"); err != nil {
		b.Fatal(err)
	}
	for b.Loop() {
		c.Current()
	}
}
