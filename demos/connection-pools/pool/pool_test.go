package pool_test

import (
	"context"
	"errors"
	"io"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"demos/connection-pools/pool"
)

var errBroken = errors.New("broken")

// A fixture is a pool of two, whose server reads everything and answers nothing.
type fixture struct {
	*pool.Pool
	dialed, open atomic.Int32
	isDown       atomic.Bool
}

func newFixture(t testing.TB) *fixture {
	f := &fixture{}
	var err error
	f.Pool, err = pool.New(pool.Config{
		Dial: f.dial, Size: 2, MaxWait: time.Second, IdleTimeout: time.Minute, Lifetime: time.Hour,
	})
	expectError(t, err, nil)
	t.Cleanup(f.Close)
	return f
}

func (f *fixture) dial(context.Context) (net.Conn, error) {
	if f.isDown.Load() {
		return nil, errBroken
	}
	client, server := net.Pipe()
	f.dialed.Add(1)
	f.open.Add(1)
	go func() {
		_, _ = io.Copy(io.Discard, server)
		f.open.Add(-1)
	}()
	return client, nil
}

func (f *fixture) hold(ctx context.Context, d time.Duration) error {
	return f.Do(ctx, func(*pool.Conn) error {
		time.Sleep(d)
		return nil
	})
}

func (f *fixture) expect(t *testing.T, dialed, open int32) {
	t.Helper()
	synctest.Wait()
	if inUse, _ := f.Stats(); inUse != 0 || f.dialed.Load() != dialed || f.open.Load() != open {
		t.Fatalf("%d in use, %d dialed, %d open; want 0, %d, %d",
			inUse, f.dialed.Load(), f.open.Load(), dialed, open)
	}
}

func expectError(t testing.TB, got, want error) {
	t.Helper()
	if !errors.Is(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestManyCallersShareTwoConnections(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		var callers sync.WaitGroup
		for range 10 {
			callers.Go(func() { expectError(t, f.hold(t.Context(), time.Millisecond), nil) })
		}
		callers.Wait()
		f.expect(t, 2, 2)
	})
}

func TestAWaitEndsWithItsLimitItsContextOrThePool(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		var holders sync.WaitGroup
		for range 2 {
			holders.Go(func() { expectError(t, f.hold(t.Context(), time.Minute), nil) })
		}
		synctest.Wait()
		expectError(t, f.hold(t.Context(), 0), pool.ErrBusy)
		ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
		defer cancel()
		expectError(t, f.hold(ctx, 0), context.DeadlineExceeded)
		time.AfterFunc(time.Millisecond, f.Close)
		expectError(t, f.hold(t.Context(), 0), pool.ErrClosed)
		holders.Wait()
		f.expect(t, 2, 0)
	})
}

func TestATimeoutEndsTheReadAndDiscardsTheConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		err := f.Do(ctx, func(conn *pool.Conn) error {
			_, err := conn.Reader.ReadByte()
			return err
		})
		expectError(t, err, context.DeadlineExceeded)
		f.expect(t, 1, 0)
	})
}

func TestNeitherAPanicNorAFailedDialLeaksASlot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		func() {
			defer func() { _ = recover() }()
			_ = f.Do(t.Context(), func(*pool.Conn) error { panic("a bug") })
		}()
		f.isDown.Store(true)
		expectError(t, f.hold(t.Context(), 0), errBroken)
		f.expect(t, 1, 0)
	})
}

func TestAnIdleConnectionIsClosedWithoutTraffic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		expectError(t, f.hold(t.Context(), 0), nil)
		time.Sleep(59 * time.Second)
		f.expect(t, 1, 1)
		time.Sleep(time.Second)
		f.expect(t, 1, 0)
	})
}

func TestABusyConnectionIsReplacedAfterItsLifetime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		expectError(t, f.hold(t.Context(), 53*time.Minute), nil)
		f.expect(t, 1, 1)
		expectError(t, f.hold(t.Context(), 7*time.Minute), nil)
		f.expect(t, 1, 0)
	})
}

func TestMissingSettingsAreRefused(t *testing.T) {
	dial := new(fixture).dial
	for _, config := range []pool.Config{{}, {Dial: dial}, {Dial: dial, Size: 1}} {
		if _, err := pool.New(config); err == nil {
			t.Errorf("%+v is accepted", config)
		}
	}
}

func TestAConnectionWithAnUnreadAnswerIsDiscarded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		err := f.Do(t.Context(), func(conn *pool.Conn) error {
			conn.Reader.Reset(strings.NewReader("one answer\nand another\n"))
			_, err := conn.Reader.ReadString('\n')
			return err
		})
		expectError(t, err, nil)
		f.expect(t, 1, 0)
	})
}

func BenchmarkDo(b *testing.B) {
	f := newFixture(b)
	for b.Loop() {
		expectError(b, f.hold(b.Context(), 0), nil)
	}
}
