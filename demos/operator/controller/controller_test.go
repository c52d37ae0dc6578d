package controller_test

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"demos/operator/controller"
)

func TestEventsDuringAPassCauseOneMoreAfterIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var queue controller.Queue
		begun := make(chan time.Time, 20)
		for range 2 {
			go queue.Work(t.Context(), func(context.Context, string) error {
				begun <- time.Now()
				time.Sleep(time.Second)
				return nil
			})
		}
		for range 10 {
			queue.Add("db")
			synctest.Wait()
		}
		time.Sleep(time.Minute)
		if len(begun) != 2 {
			t.Fatalf("%d passes, want 2", len(begun))
		}
		if first, second := <-begun, <-begun; second.Sub(first) != time.Second {
			t.Fatalf("the second pass began after %v", second.Sub(first))
		}
	})
}

func TestAFailedPassIsRepeatedWithBackoff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var queue controller.Queue
		start := time.Now()
		times := make(chan int64, 20)
		queue.Add("db")
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		queue.Work(ctx, func(context.Context, string) error {
			times <- time.Since(start).Milliseconds()
			if len(times) < 8 {
				return errors.New("lost")
			}
			return nil
		})
		for _, want := range []int64{0, 20, 60, 140, 300, 620, 1260, 2260} {
			if got := <-times; got != want {
				t.Fatalf("a pass at %d ms, want %d", got, want)
			}
		}
		if len(times) > 0 {
			t.Fatal("a pass followed the one that succeeded")
		}
	})
}

func TestTheCacheReportsADeletionAndNeverGoesBack(t *testing.T) {
	type snapshot = controller.Snapshot[int]
	type objects = map[string]controller.Object[int]
	first := snapshot{Version: 1, Objects: objects{"db-0": {Owner: "db", Version: 1}}}
	answers := []snapshot{first, {Version: 2}, first}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	cache := controller.Cache[int]{Fetch: func(context.Context, int64) (snapshot, error) {
		next := answers[0]
		if answers = answers[1:]; len(answers) == 0 {
			cancel()
		}
		return next, nil
	}}
	var names []string
	cache.Watch(ctx, func(name string) { names = append(names, name) })
	if !slices.Equal(names, []string{"db", "db"}) || cache.Snapshot().Version != 2 {
		t.Fatalf("reported %v, and holds %v", names, cache.Snapshot())
	}
}

// The operator has created db-0 and waits for that event, but somebody has deleted db-0 again.
func TestChangesThatCancelEachOtherCauseAPass(t *testing.T) {
	type snapshot = controller.Snapshot[int]
	objects := map[string]controller.Object[int]{"db": {Version: 1}}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	cache := controller.Cache[int]{Fetch: func(_ context.Context, after int64) (snapshot, error) {
		if after == 0 {
			return snapshot{Version: 1, Objects: objects}, nil
		}
		cancel()
		return snapshot{Version: 3, Objects: objects}, nil
	}}
	var last int64
	cache.Watch(ctx, func(string) { last = cache.Snapshot().Version })
	if last != 3 {
		t.Fatalf("the last event came at the version %d", last)
	}
}

func TestAServerThatAnswersAtOnceIsNotFlooded(t *testing.T) {
	type snapshot = controller.Snapshot[int]
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		fetches := 0
		cache := controller.Cache[int]{Fetch: func(context.Context, int64) (snapshot, error) {
			fetches++
			time.Sleep(time.Millisecond)
			return snapshot{}, nil
		}}
		if cache.Watch(ctx, func(string) {}); fetches > 10 {
			t.Fatalf("%d fetches", fetches)
		}
	})
}

func BenchmarkPass(b *testing.B) {
	var queue controller.Queue
	passes := make(chan struct{})
	go queue.Work(b.Context(), func(context.Context, string) error {
		passes <- struct{}{}
		return nil
	})
	for b.Loop() {
		queue.Add("db")
		<-passes
	}
}
