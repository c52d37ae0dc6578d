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
		{5, "10", false, 10},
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

func BenchmarkCurrent(b *testing.B) {
	var c client
	if err := offer(&c, 1, "10"); err != nil {
		b.Fatal(err)
	}
	for b.Loop() {
		c.Current()
	}
}
