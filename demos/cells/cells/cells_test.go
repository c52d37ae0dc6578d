package cells

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

var eight = []string{"1", "2", "3", "4", "5", "6", "7", "8"}

func layout() Layout {
	return Layout{
		Cells:     map[string][]string{"east": eight[:4], "west": eight[4:]},
		Tenants:   map[string]string{"a": "east", "b": "east"},
		ShardSize: 2,
	}
}

func open(t testing.TB) *Router {
	router, err := New(layout(), time.Second, 1)
	if err != nil {
		t.Fatal(err)
	}
	return router
}

func answer(context.Context, string) error { return nil }

func TestTenantsSpreadOverAll28Pairs(t *testing.T) {
	tenants := map[string]int{}
	for tenant := range 2800 {
		shard := Shard(fmt.Sprint(tenant), eight, 2)
		slices.Sort(shard)
		tenants[fmt.Sprint(shard)]++
	}
	for shard, count := range tenants {
		if len(tenants) != 28 || count < 60 || count > 140 {
			t.Errorf("%s, one of %d shards, has %d tenants", shard, len(tenants), count)
		}
	}
}

func TestAShardChangesOnlyByTheNewServer(t *testing.T) {
	nine := append(slices.Clone(eight), "9")
	slices.Reverse(nine)
	for tenant := range 100 {
		before := Shard(fmt.Sprint(tenant), eight, 3)
		for _, server := range Shard(fmt.Sprint(tenant), nine, 3) {
			if server != "9" && !slices.Contains(before, server) {
				t.Fatalf("tenant %d had %v, and now has %s", tenant, before, server)
			}
		}
	}
}

func TestAShardThatHangsHoldsUpOnlyItsTenant(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		router := open(t)
		var tried []string
		done := make(chan error)
		go func() {
			done <- router.Do(t.Context(), "a", func(ctx context.Context, server string) error {
				tried = append(tried, server)
				<-ctx.Done()
				return ctx.Err()
			})
		}()
		synctest.Wait()
		if err := router.Do(t.Context(), "a", answer); !errors.Is(err, ErrBusy) {
			t.Errorf("a got %v", err)
		}
		if err := router.Do(t.Context(), "b", answer); err != nil {
			t.Errorf("b got %v", err)
		}
		err := <-done
		slices.Sort(tried)
		want := slices.Sorted(slices.Values(Shard("a", eight[:4], 2)))
		if !errors.Is(err, context.DeadlineExceeded) || !slices.Equal(tried, want) {
			t.Errorf("got %v after trying %v, want %v", err, tried, want)
		}
		if err := router.Do(t.Context(), "a", answer); err != nil {
			t.Errorf("afterwards a got %v", err)
		}
	})
}

func TestBadLayoutsAndUnknownTenantsAreRefused(t *testing.T) {
	for name, damage := range map[string]func(*Layout){
		"no shard":      func(l *Layout) { l.ShardSize = 0 },
		"a small cell":  func(l *Layout) { l.ShardSize = 5 },
		"shared server": func(l *Layout) { l.Cells["west"] = eight[3:] },
		"no name":       func(l *Layout) { l.Cells["west"] = []string{"", "5"} },
		"no such cell":  func(l *Layout) { l.Tenants["a"] = "north" },
	} {
		bad := layout()
		damage(&bad)
		if _, err := New(bad, time.Second, 1); err == nil {
			t.Errorf("accepted: %s", name)
		}
	}
	if err := open(t).Do(t.Context(), "z", answer); !errors.Is(err, ErrUnknownTenant) {
		t.Errorf("got %v", err)
	}
}

func TestAShardHasNoServerTwice(t *testing.T) {
	if shard := Shard("a", []string{"1", "1"}, 2); len(shard) != 1 {
		t.Errorf("got %v", shard)
	}
	if shard := Shard("a", eight, -1); len(shard) != 0 {
		t.Errorf("got %v", shard)
	}
}

func BenchmarkDo(b *testing.B) {
	router := open(b)
	for b.Loop() {
		if err := router.Do(b.Context(), "a", answer); err != nil {
			b.Fatal(err)
		}
	}
}
