package proxy_test

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"demos/api-gateway/proxy"
)

// A fixture is a proxy whose instances behave as their names say.
type fixture struct {
	proxy.Proxy
	sent, cancelled atomic.Int32
}

// routes puts the first instance last, since the turns begin with the second.
func routes(first string, others ...string) []proxy.Route {
	return []proxy.Route{{
		Pattern: "/prices/", Instances: append(others, first),
		Timeout: time.Second, HedgeAfter: 30 * time.Millisecond,
	}}
}

func newFixture(t testing.TB, first, second string) *fixture {
	f := &fixture{}
	f.Transport = f
	if err := f.SetRoutes(routes(first+":80", second+":80")); err != nil {
		t.Fatal(err)
	}
	return f
}

func (f *fixture) RoundTrip(r *http.Request) (*http.Response, error) {
	f.sent.Add(1)
	name := r.URL.Hostname()
	delays := map[string]time.Duration{"slow": 800 * time.Millisecond, "hung": time.Hour}
	select {
	case <-time.After(delays[name]):
	case <-r.Context().Done():
		f.cancelled.Add(1)
		return nil, r.Context().Err()
	}
	status := http.StatusOK
	switch name {
	case "dead":
		return nil, errors.New("connection refused")
	case "failing":
		status = http.StatusInternalServerError
	}
	text := body{r.Context(), strings.NewReader(name + r.Header.Get(proxy.UserHeader))}
	return &http.Response{StatusCode: status, Header: http.Header{}, Body: io.NopCloser(text)}, nil
}

// A body fails once its request is cancelled, as a real one does.
type body struct {
	ctx context.Context
	io.Reader
}

func (b body) Read(p []byte) (int, error) {
	if err := b.ctx.Err(); err != nil {
		return 0, err
	}
	return b.Reader.Read(p)
}

func request(method string) *http.Request {
	return httptest.NewRequest(method, "/prices/tea", nil)
}

func (f *fixture) expect(t testing.TB, r *http.Request, status int, text string) {
	t.Helper()
	got := httptest.NewRecorder()
	f.ServeHTTP(got, r)
	if got.Code != status || (status == http.StatusOK && got.Body.String() != text) {
		t.Fatalf("got %d %q, want %d %q", got.Code, got.Body, status, text)
	}
}

func TestWhichRequestsAreCopiedAndWhichAnswerWins(t *testing.T) {
	for _, test := range []struct {
		request         *http.Request
		first, second   string
		status          int
		text            string
		sent, cancelled int32
	}{
		{request("GET"), "fast", "slow", 200, "fast", 1, 0},
		{request("GET"), "slow", "fast", 200, "fast", 2, 1},
		{request("GET"), "slow", "failing", 200, "slow", 2, 0},
		{request("GET"), "dead", "fast", 200, "fast", 2, 0},
		{request("GET"), "dead", "dead", 502, "", 2, 0},
		{request("GET"), "hung", "hung", 504, "", 2, 2},
		{request("POST"), "slow", "fast", 200, "slow", 1, 0},
		{request("POST"), "failing", "fast", 500, "", 1, 0},
		{
			httptest.NewRequest("GET", "/prices/", strings.NewReader("a body")),
			"slow", "fast", 200, "slow", 1, 0,
		},
	} {
		t.Run(test.request.Method+" "+test.first+" "+test.second, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFixture(t, test.first, test.second)
				f.expect(t, test.request, test.status, test.text)
				synctest.Wait()
				if f.sent.Load() != test.sent || f.cancelled.Load() != test.cancelled {
					t.Fatalf("%d sent and %d cancelled", f.sent.Load(), f.cancelled.Load())
				}
			})
		})
	}
}

func TestTheBudgetLimitsCopiesAndOutlastsAPoll(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t, "slow", "slow")
		for range 100 {
			f.expect(t, request("GET"), 200, "slow")
			_ = f.SetRoutes(routes("slow:80", "slow:80"))
		}
		if copies := f.sent.Load() - 100; copies < 20 || copies > 30 {
			t.Fatalf("%d copies, want a fifth of 100 and at most ten more", copies)
		}
	})
}

func TestTheBackendSeesOnlyTheAuthenticatedUser(t *testing.T) {
	f := newFixture(t, "fast", "fast")
	f.Authenticate = func(r *http.Request) (string, bool) {
		return " for alice", r.Header.Get("Authorization") != ""
	}
	r := request("GET")
	r.Header.Set(proxy.UserHeader, " for bob")
	f.expect(t, r, 401, "")
	r.Header.Set("Authorization", "token")
	f.expect(t, r, 200, "fast for alice")
	r.Header.Set("Connection", proxy.UserHeader)
	f.expect(t, r, 200, "fast for alice")
}

func TestWatchKeepsTheLastGoodRoutes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := &fixture{}
		f.Transport = f
		updates := make(chan []proxy.Route)
		go f.Watch(t.Context(), time.Second, func(ctx context.Context) ([]proxy.Route, error) {
			select {
			case update := <-updates:
				return update, nil
			case <-ctx.Done():
				return nil, ctx.Err()
			}
		})
		publish := func(update []proxy.Route) {
			updates <- update
			time.Sleep(time.Minute + time.Millisecond)
		}
		f.expect(t, request("GET"), 503, "")
		publish(routes("old:80"))
		publish(routes("no port"))
		publish(append(routes("twice:80"), routes("twice:80")...))
		f.expect(t, request("GET"), 200, "old")
		publish(routes("new:80"))
		f.expect(t, request("GET"), 200, "new")
	})
}

func TestAnInstanceNeedsAHostAndAPort(t *testing.T) {
	for _, instance := range []string{"", "prices", "prices:", ":80", "http://prices", "p:99999"} {
		if new(proxy.Proxy).SetRoutes(routes(instance)) == nil {
			t.Errorf("%q is accepted", instance)
		}
	}
}

func TestAPathCannotLeaveItsRoute(t *testing.T) {
	f := newFixture(t, "fast", "fast")
	for _, path := range []string{"/prices/%2e%2e/admin", "/prices/..%2Fadmin"} {
		f.expect(t, httptest.NewRequest("GET", path, nil), 400, "")
	}
	f.expect(t, httptest.NewRequest("GET", "/prices/1..9", nil), 200, "fast")
}

func TestAQueryArrivesWholeOrNotAtAll(t *testing.T) {
	f := newFixture(t, "fast", "fast")
	for _, query := range []string{"ids=1;2", "discount=10%"} {
		f.expect(t, httptest.NewRequest("DELETE", "/prices/?"+query, nil), 400, "")
	}
	f.expect(t, httptest.NewRequest("DELETE", "/prices/?ids=1%3B2", nil), 200, "fast")
}

func BenchmarkForward(b *testing.B) {
	f := newFixture(b, "fast", "fast")
	r := request("GET")
	for b.Loop() {
		f.expect(b, r, 200, "fast")
	}
}
