package deadline_test

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"demos/timeouts/deadline"
)

// pipes is a listener in memory, so that real HTTP runs on the clock of synctest.
type pipes chan net.Conn

func (p pipes) Addr() net.Addr { return &net.TCPAddr{} }
func (p pipes) Close() error   { close(p); return nil }

func (p pipes) Accept() (net.Conn, error) {
	if conn, ok := <-p; ok {
		return conn, nil
	}
	return nil, net.ErrClosed
}

func (p pipes) dial(context.Context, string, string) (net.Conn, error) {
	client, server := net.Pipe()
	p <- server
	return client, nil
}

func serve(t *testing.T, limit time.Duration, handler http.HandlerFunc) *http.Transport {
	return listen(t, deadline.Handler(limit, handler))
}

func listen(t *testing.T, handler http.Handler) *http.Transport {
	listener := make(pipes)
	server := &http.Server{Handler: handler}
	go server.Serve(listener)
	t.Cleanup(func() { server.Close() })
	return &http.Transport{DialContext: listener.dial}
}

func get(ctx context.Context, transport http.RoundTripper) error {
	request, _ := http.NewRequestWithContext(ctx, "GET", "http://index/", nil)
	response, err := transport.RoundTrip(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	_, err = io.ReadAll(response.Body)
	return err
}

func left(r *http.Request) time.Duration {
	end, _ := r.Context().Deadline()
	return time.Until(end)
}

func TestTheHeaderCanOnlyShortenTheLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		type result struct {
			status int
			left   time.Duration
		}
		for header, want := range map[string]result{
			"":                    {200, time.Second},
			"400":                 {200, 400 * time.Millisecond},
			"9223372036854775807": {200, time.Second},
			"0":                   {504, 0},
			"-5":                  {504, 0},
			"soon":                {400, 0},
		} {
			var got result
			next := func(_ http.ResponseWriter, r *http.Request) { got.left = left(r) }
			request := httptest.NewRequest("GET", "/", nil)
			request.Header.Set(deadline.Header, header)
			answer := httptest.NewRecorder()
			deadline.Handler(time.Second, http.HandlerFunc(next)).ServeHTTP(answer, request)
			if got.status = answer.Code; got != want {
				t.Errorf("header %q: got %v, want %v", header, got, want)
			}
		}
	})
}

func TestTheSecondHopGetsWhatIsLeft(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var got time.Duration
		index := serve(t, time.Hour, func(_ http.ResponseWriter, r *http.Request) { got = left(r) })
		search := serve(t, time.Hour, func(_ http.ResponseWriter, r *http.Request) {
			time.Sleep(600 * time.Millisecond)
			get(r.Context(), deadline.Transport{Next: index})
		})
		err := get(t.Context(), deadline.Transport{Limit: time.Second, Next: search})
		if err != nil || got != 400*time.Millisecond {
			t.Fatalf("the index got %v, want 400ms; error: %v", got, err)
		}
	})
}

func TestARequestWithoutTimeIsNotSent(t *testing.T) {
	next := &http.Transport{DialContext: func(context.Context, string, string) (net.Conn, error) {
		return nil, errors.New("it has dialled")
	}}
	err := get(t.Context(), deadline.Transport{Limit: time.Millisecond - 1, Next: next})
	if !errors.Is(err, context.DeadlineExceeded) {
		t.Fatal(err)
	}
}

func TestTheBodyOfTheAnswerHasUntilTheDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := serve(t, time.Hour, func(w http.ResponseWriter, _ *http.Request) {
			w.(http.Flusher).Flush()
			<-t.Context().Done()
		})
		begun := time.Now()
		err := get(t.Context(), deadline.Transport{Limit: time.Second, Next: server})
		if !errors.Is(err, context.DeadlineExceeded) || time.Since(begun) != time.Second {
			t.Fatalf("got %v after %v", err, time.Since(begun))
		}
	})
}

func TestACallerThatStallsDoesNotHoldTheHandler(t *testing.T) {
	for name, request := range map[string]string{
		"stops sending": "POST / HTTP/1.1\r\nHost: index\r\nContent-Length: 9\r\n\r\nhalf",
		"never reads":   "GET / HTTP/1.1\r\nHost: index\r\n\r\n",
	} {
		synctest.Test(t, func(t *testing.T) {
			failure := make(chan error, 1)
			server := serve(t, time.Second, func(w http.ResponseWriter, r *http.Request) {
				_, err := io.ReadAll(r.Body)
				if err == nil {
					err = http.NewResponseController(w).Flush()
				}
				failure <- err
			})
			conn, _ := server.DialContext(t.Context(), "", "")
			defer conn.Close()
			io.WriteString(conn, request)
			if err := <-failure; !errors.Is(err, os.ErrDeadlineExceeded) {
				t.Errorf("a caller that %s: got %v", name, err)
			}
		})
	}
}

func TestATimeoutDoesNotSpoilTheConnection(t *testing.T) {
	slow := deadline.Handler(time.Second, http.HandlerFunc(
		func(w http.ResponseWriter, r *http.Request) {
			// A cancelled connection passes its error on to each of its later requests.
			if r.Context().Err() != nil {
				panic(http.ErrAbortHandler)
			}
			if r.ContentLength == 0 {
				// The answer is whole, so no write fails later and closes the connection.
				w.WriteHeader(http.StatusNoContent)
				w.(http.Flusher).Flush()
				time.Sleep(time.Second)
			}
			time.Sleep(1500 * time.Millisecond)
		}))
	readsFirst := func(w http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body)
		slow.ServeHTTP(w, r)
	}
	for _, c := range []struct {
		name, body string
		handler    http.Handler
	}{
		{"no middleware", "", slow},
		{"a middleware wraps the body", "", http.MaxBytesHandler(slow, 100)},
		{"a middleware has read the body", "order", http.HandlerFunc(readsFirst)},
	} {
		synctest.Test(t, func(t *testing.T) {
			server := listen(t, c.handler)
			for range 2 {
				request, _ := http.NewRequest("POST", "http://index/", strings.NewReader(c.body))
				response, err := server.RoundTrip(request)
				if err != nil {
					t.Errorf("%s: %v", c.name, err)
					return
				}
				response.Body.Close()
				time.Sleep(time.Minute)
			}
		})
	}
}

func BenchmarkHandler(b *testing.B) {
	nothing := http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})
	handler := deadline.Handler(time.Second, nothing)
	request := httptest.NewRequest("GET", "/", nil)
	request.Header.Set(deadline.Header, "400")
	answer := httptest.NewRecorder()
	for b.Loop() {
		handler.ServeHTTP(answer, request)
	}
}
