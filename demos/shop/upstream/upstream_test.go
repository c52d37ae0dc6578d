package upstream

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"demos/circuit-breaker/breaker"
	"demos/service-registry/registry"
)

var errNotFound = errors.New("not found")

// A service has instances that behave as their addresses say.
type service struct {
	*Pool
	instances []registry.Instance
	calls     int
}

func newService(t testing.TB, addresses ...string) *service {
	s := &service{}
	for i, address := range addresses {
		instance := registry.Instance{ID: string(rune('a' + i)), Address: address, Version: "v1"}
		s.instances = append(s.instances, instance)
	}
	var err error
	s.Pool, err = New(Config{
		Instances: func() []registry.Instance { return s.instances },
		Timeout:   time.Second,
		Cooldown:  time.Hour,
		IsFailure: func(err error) bool { return err != errNotFound },
	})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func (s *service) call(version string) error {
	return s.Do(context.Background(), version, func(ctx context.Context, address string) error {
		s.calls++
		switch address {
		case "hangs":
			<-ctx.Done()
			return ctx.Err()
		case "refuses":
			return errNotFound
		}
		return nil
	})
}

func TestAHangingInstanceFailsNoCallAndIsSoonAvoided(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, "hangs", "works")
		for range 100 {
			if err := s.call("v1"); err != nil {
				t.Fatal(err)
			}
		}
		if s.calls > 103 {
			t.Errorf("100 calls took %d attempts", s.calls)
		}
	})
}

func TestACallHasTwoAttempts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, "hangs", "hangs", "hangs")
		if err := s.call(""); !errors.Is(err, context.DeadlineExceeded) || s.calls != 2 {
			t.Errorf("got %v after %d attempts", err, s.calls)
		}
	})
}

func TestAnAnswerIsNotRetried(t *testing.T) {
	s := newService(t, "refuses", "refuses")
	for want := 1; want < 10; want++ {
		if err := s.call(""); err != errNotFound || s.calls != want {
			t.Fatalf("call %d: got %v after %d attempts", want, err, s.calls)
		}
	}
}

func TestOtherVersionsAreNotCalled(t *testing.T) {
	if err := newService(t, "works").call("v2"); !errors.Is(err, ErrNoInstance) {
		t.Errorf("got %v", err)
	}
}

func TestARestartedInstanceBeginsAfresh(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, "hangs")
		for range 3 {
			s.call("")
		}
		if err := s.call(""); !errors.Is(err, breaker.ErrOpen) {
			t.Errorf("got %v", err)
		}
		s.instances = []registry.Instance{{ID: "new", Address: "works"}}
		if err := s.call(""); err != nil || len(s.breakers) != 1 {
			t.Errorf("got %v with %d breakers", err, len(s.breakers))
		}
	})
}

func TestAnOpenBreakerDoesNotHideACallThatMayHaveWorked(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		// The order of the instances is random, so the test tries often.
		for range 20 {
			s := newService(t, "hangs")
			for range 3 {
				s.call("")
			}
			s.instances = append(s.instances, registry.Instance{ID: "new", Address: "hangs"})
			if err := s.call(""); !errors.Is(err, context.DeadlineExceeded) {
				t.Fatalf("got %v", err)
			}
		}
	})
}

func BenchmarkDo(b *testing.B) {
	s := newService(b, "works", "works", "works")
	for b.Loop() {
		if err := s.call("v1"); err != nil {
			b.Fatal(err)
		}
	}
}
