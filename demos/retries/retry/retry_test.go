package retry_test

import (
	"context"
	"errors"
	"io"
	"math"
	"net"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"demos/retries/retry"
)

var errDown = errors.New("down")

// fail makes a call whose attempts all fail, and returns when each began.
func fail(ctx context.Context, r *retry.Retrier) (attempts []time.Time, err error) {
	err = r.Do(ctx, func(context.Context) error {
		attempts = append(attempts, time.Now())
		return retry.Transient(errDown, 0)
	})
	return attempts, err
}

func TestWaitsAreRandomAndDoubleUpToTheCap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		// So many attempts would overflow a careless shift.
		const count = 70
		var waits [count - 1][]time.Duration
		for range 100 {
			r := &retry.Retrier{Attempts: count, Cap: time.Second}
			r.Budget.Burst = count
			attempts, err := fail(t.Context(), r)
			if !errors.Is(err, retry.ErrAttempts) || !errors.Is(err, errDown) {
				t.Fatal(err)
			}
			for i := range waits {
				waits[i] = append(waits[i], attempts[i+1].Sub(attempts[i]))
			}
		}
		// A hundred draws all miss one half of their range once in 10³⁰ times.
		limit := 100 * time.Millisecond
		for i, drawn := range waits {
			low, high := slices.Min(drawn), slices.Max(drawn)
			if low > limit/2 || high < limit/2 || high > limit {
				t.Fatalf("wait %d is from %v to %v, want up to %v", i+1, low, high, limit)
			}
			limit = min(2*limit, time.Second)
		}
	})
}

func TestAnOutageGetsTheBurstAndATenth(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var r retry.Retrier
		// A quiet time saves up no more than the burst.
		for range 1000 {
			r.Do(t.Context(), func(context.Context) error { return nil })
		}
		retries := 0
		for range 101 {
			attempts, _ := fail(t.Context(), &r)
			retries += len(attempts) - 1
		}
		if _, err := fail(t.Context(), &r); retries != 20 || !errors.Is(err, retry.ErrBudget) {
			t.Fatalf("%d retries, want 20; then: %v", retries, err)
		}
	})
}

func TestAWaitPastTheDeadlineIsNotBegunAndCostsNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := &retry.Retrier{Budget: retry.Budget{Burst: 1}}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		err := r.Do(ctx, func(context.Context) error {
			return retry.Transient(errDown, time.Second)
		})
		if !errors.Is(err, retry.ErrTooLate) || ctx.Err() != nil {
			t.Fatal(err)
		}
		if attempts, _ := fail(t.Context(), r); len(attempts) != 2 {
			t.Fatalf("the next call made %d attempts, want 2", len(attempts))
		}
	})
}

func TestCancellingEndsTheWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		time.AfterFunc(time.Second, cancel)
		begun := time.Now()
		err := new(retry.Retrier).Do(ctx, func(context.Context) error {
			return retry.Transient(errDown, 3*time.Second)
		})
		if !errors.Is(err, context.Canceled) || time.Since(begun) != time.Second {
			t.Fatalf("got %v after %v", err, time.Since(begun))
		}
	})
}

func TestNestedRetriersDoNotMultiply(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		total := 0
		new(retry.Retrier).Do(t.Context(), func(ctx context.Context) error {
			attempts, err := fail(ctx, new(retry.Retrier))
			total += len(attempts)
			return err
		})
		if total != 3 {
			t.Fatalf("%d attempts, want 3", total)
		}
	})
}

type server func(*http.Request) (*http.Response, error)

func (s server) RoundTrip(r *http.Request) (*http.Response, error) { return s(r) }

func answer(code int, retryAfter string) server {
	return func(*http.Request) (*http.Response, error) {
		header := http.Header{"Retry-After": {retryAfter}}
		return &http.Response{StatusCode: code, Header: header, Body: http.NoBody}, nil
	}
}

func TestWhichRequestsAreRetriedAndWhen(t *testing.T) {
	refused := func(*http.Request) (*http.Response, error) { return nil, &net.OpError{Op: "dial"} }
	hangs := func(r *http.Request) (*http.Response, error) {
		<-r.Context().Done()
		return nil, r.Context().Err()
	}
	breaksOff := func(*http.Request) (*http.Response, error) {
		return &http.Response{StatusCode: 200, Body: io.NopCloser(iotest.ErrReader(errDown))}, nil
	}
	// The clock of synctest begins three seconds before this.
	const date = "Sat, 01 Jan 2000 00:00:03 GMT"
	for _, c := range []struct {
		name, method, key string
		first             server
		attempts          int
		seconds           time.Duration
	}{
		{"not found", "GET", "", answer(404, ""), 1, 0},
		{"unavailable", "PUT", "", answer(503, "soon"), 2, 0},
		{"unavailable, unsafe", "POST", "", answer(503, ""), 1, 0},
		{"unavailable, with a key", "POST", "k", answer(503, ""), 2, 0},
		{"refused", "POST", "", refused, 2, 0},
		{"timeout", "GET", "", hangs, 2, 1},
		{"timeout, unsafe", "POST", "", hangs, 1, 1},
		{"half an answer", "GET", "", breaksOff, 2, 0},
		{"wait for seconds", "POST", "", answer(429, "2"), 2, 2},
		{"wait for a date", "GET", "", answer(503, date), 2, 3},
		{"wait for ever", "GET", "", answer(429, "99999999999999999999"), 1, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			attempts := 0
			transport := server(func(r *http.Request) (*http.Response, error) {
				if body, _ := io.ReadAll(r.Body); string(body) != "order" {
					t.Errorf("%s: the body is %q", c.name, body)
				}
				if attempts++; attempts == 1 {
					return c.first(r)
				}
				return answer(200, "")(r)
			})
			request, _ := http.NewRequest(c.method, "http://prices/", strings.NewReader("order"))
			request.Header.Set("Idempotency-Key", c.key)
			begun := time.Now()
			_, err := new(retry.Retrier).Send(&http.Client{Transport: transport}, request)
			seconds := time.Since(begun) / time.Second
			if attempts != c.attempts || seconds != c.seconds || (err == nil) != (attempts == 2) {
				t.Errorf("%s: %d attempts in %d s, error: %v", c.name, attempts, seconds, err)
			}
		})
	}
}

func TestABodyThatCannotBeRepeatedIsRefused(t *testing.T) {
	request, _ := http.NewRequest("PUT", "http://prices/", io.MultiReader())
	client := &http.Client{Transport: answer(200, "")}
	if _, err := new(retry.Retrier).Send(client, request); err == nil {
		t.Fatal("it was sent")
	}
}

func TestAPostThatWasRedirectedIsNotRepeated(t *testing.T) {
	refused := func(*http.Request) (*http.Response, error) { return nil, &net.OpError{Op: "dial"} }
	for _, receipt := range []server{refused, answer(429, "")} {
		for key, want := range map[string]int{"": 1, "k": 3} {
			synctest.Test(t, func(t *testing.T) {
				orders := 0
				transport := server(func(r *http.Request) (*http.Response, error) {
					if r.Method == "GET" {
						return receipt(r)
					}
					orders++
					header := http.Header{"Location": {"/orders"}}
					return &http.Response{StatusCode: 303, Header: header, Body: http.NoBody}, nil
				})
				request, _ := http.NewRequest("POST", "http://shop/orders", nil)
				request.Header.Set("Idempotency-Key", key)
				_, err := new(retry.Retrier).Send(&http.Client{Transport: transport}, request)
				if orders != want || err == nil {
					t.Errorf("key %q: %d orders, want %d; error: %v", key, orders, want, err)
				}
			})
		}
	}
}

func TestTheLargestBurstDoesNotOverflow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := &retry.Retrier{Budget: retry.Budget{Burst: math.MaxInt}}
		if _, err := fail(t.Context(), r); !errors.Is(err, retry.ErrAttempts) {
			t.Fatal(err)
		}
	})
}

func BenchmarkDo(b *testing.B) {
	var r retry.Retrier
	for b.Loop() {
		r.Do(b.Context(), func(context.Context) error { return nil })
	}
}
