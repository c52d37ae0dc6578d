package shed_test

import (
	"context"
	"errors"
	"math"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"demos/load-shedding/shed"
)

const ms = time.Millisecond

// oneWorker returns a shedder whose worker is busy for this long.
func oneWorker(t *testing.T, queue int, busy time.Duration) *shed.Shedder {
	s, err := shed.New(shed.Config{Workers: 1, Queue: queue, MaxWait: 300 * ms, WorkTime: 25 * ms})
	if err != nil {
		t.Fatal(err)
	}
	var first sync.WaitGroup
	first.Go(func() { s.Do(context.Background(), func() { time.Sleep(busy) }) })
	t.Cleanup(first.Wait)
	synctest.Wait()
	return s
}

func expectShed(
	t *testing.T, ctx context.Context, s *shed.Shedder, want error, wait time.Duration,
) {
	t.Helper()
	begun := time.Now()
	err := s.Do(ctx, func() { t.Error("the work was begun") })
	if !errors.Is(err, want) || time.Since(begun) != wait {
		t.Fatalf("got %v after %v, want %v after %v", err, time.Since(begun), want, wait)
	}
}

func TestBadLimitsAreRefused(t *testing.T) {
	for _, config := range []shed.Config{
		{},
		{Workers: 1, Queue: -1},
		{Workers: 1, Queue: 1},
		{Workers: 1, Queue: math.MaxInt, MaxWait: ms},
		{Workers: 1, WorkTime: -ms},
	} {
		if _, err := shed.New(config); err == nil {
			t.Errorf("%+v is accepted", config)
		}
	}
}

func TestGoodputLevelsOffAtTwiceTheCapacity(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := oneWorker(t, 10, 0)
		var inTime atomic.Int64
		var all sync.WaitGroup
		// For five seconds, 80 requests a second meet a capacity of 40.
		for range 400 {
			all.Go(func() {
				begun := time.Now()
				err := s.Do(t.Context(), func() { time.Sleep(25 * ms) })
				if err == nil && time.Since(begun) <= 275*ms {
					inTime.Add(1)
				}
			})
			time.Sleep(25 * ms / 2)
		}
		all.Wait()
		stats := s.Stats()
		if n := inTime.Load(); n < 200 || n > 211 || stats != (shed.Stats{Full: uint64(400 - n)}) {
			t.Fatalf("%d were in time; %+v", n, stats)
		}
	})
}

func TestARequestLeavesTheQueueWhenWaitingIsUseless(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		// The queue has one place, so each request also shows that the last one has left it.
		s := oneWorker(t, 1, time.Minute)
		expectShed(t, t.Context(), s, shed.ErrTooLate, 300*ms)

		ctx, cancel := context.WithTimeout(t.Context(), 100*ms)
		defer cancel()
		expectShed(t, ctx, s, shed.ErrTooLate, 75*ms)

		ctx, cancel = context.WithCancel(t.Context())
		time.AfterFunc(10*ms, cancel)
		expectShed(t, ctx, s, context.Canceled, 10*ms)
		if stats := s.Stats(); stats != (shed.Stats{InFlight: 1, TooLate: 2}) {
			t.Fatalf("%+v", stats)
		}
	})
}

func TestAFreeWorkerDoesNotBeginHopelessWork(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := oneWorker(t, 1, 0)
		ctx, cancel := context.WithTimeout(t.Context(), 10*ms)
		defer cancel()
		// Select chooses at random, so one request would not be enough.
		for range 50 {
			expectShed(t, ctx, s, shed.ErrTooLate, 0)
		}
	})
}

func TestAPanicFreesTheWorker(t *testing.T) {
	s, _ := shed.New(shed.Config{Workers: 1})
	defer func() {
		if recover() == nil {
			t.Error("the panic did not reach the caller")
		}
		if err := s.Do(t.Context(), func() {}); err != nil {
			t.Error(err)
		}
	}()
	s.Do(t.Context(), func() { panic("a bug") })
}

func TestTheHandlerAnswers503WhileItIsFull(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		handler := oneWorker(t, 0, time.Second).Handler(http.NotFoundHandler())
		for _, want := range []int{503, 404} {
			answer := httptest.NewRecorder()
			handler.ServeHTTP(answer, httptest.NewRequest("GET", "/", nil))
			if answer.Code != want {
				t.Fatalf("got %d, want %d", answer.Code, want)
			}
			time.Sleep(2 * time.Second)
		}
	})
}

func BenchmarkDo(b *testing.B) {
	s, _ := shed.New(shed.Config{Workers: 1, Queue: 1, MaxWait: time.Second})
	for b.Loop() {
		s.Do(b.Context(), func() {})
	}
}
