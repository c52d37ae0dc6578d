// Package deadline carries the deadline of a context from one HTTP service to the next.
//
// A context ends at the border of its process. So Transport sends the time that is left in a
// header, and Handler turns that header into a context again.
package deadline

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"time"
)

// Header has the milliseconds that are left. Unlike a time of day, that needs no shared clock.
const Header = "Timeout-Ms"

const (
	defaultLimit = 10 * time.Second
	// grace lets a handler whose time is up still send its error.
	grace = time.Second
)

// Handler gives each request a context that ends when its caller gives up, and at the latest after
// the limit. It answers a request that has no time left with 504, and a malformed header with 400.
// It panics if the limit is not positive.
func Handler(limit time.Duration, next http.Handler) http.Handler {
	if limit <= 0 {
		panic("deadline: the limit must be positive")
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		left, err := timeLeft(r.Header.Get(Header), limit)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		if left == 0 {
			http.Error(w, "no time is left", http.StatusGatewayTimeout)
			return
		}
		end := time.Now().Add(left)
		ctx, cancel := context.WithDeadline(r.Context(), end)
		defer cancel()
		boundBodies(w, r, end)
		next.ServeHTTP(w, r.WithContext(ctx))
	})
}

func timeLeft(header string, limit time.Duration) (time.Duration, error) {
	if header == "" {
		return limit, nil
	}
	ms, err := strconv.ParseInt(header, 10, 64)
	if err != nil {
		return 0, fmt.Errorf("%s must be a whole number of milliseconds", Header)
	}
	// The comparison comes first, because the multiplication could overflow.
	if ms > limit.Milliseconds() {
		return limit, nil
	}
	return time.Duration(max(ms, 0)) * time.Millisecond, nil
}

// boundBodies frees a handler whose caller stops sending or reading: no context interrupts that.
// It does nothing if a middleware has wrapped w without an Unwrap method.
func boundBodies(w http.ResponseWriter, r *http.Request, end time.Time) {
	connection := http.NewResponseController(w)
	_ = connection.SetWriteDeadline(end.Add(grace))
	// Once no body is left, net/http reads on to notice a caller that leaves. A timeout of that
	// read cancels all later requests on the connection. A middleware may have read the body, so
	// reads end no sooner than writes: the answer then fails too, which closes the connection.
	if r.ContentLength != 0 {
		_ = connection.SetReadDeadline(end.Add(grace))
	}
}

// A Transport bounds each request from connecting to the last byte of the answer's body, and tells
// the server how much time it has. The zero value is ready to use.
type Transport struct {
	Limit time.Duration     // applies unless the request's context ends sooner; default: 10 s
	Next  http.RoundTripper // default: http.DefaultTransport
}

// RoundTrip implements http.RoundTripper. It does not send a request that has no time left.
func (t Transport) RoundTrip(request *http.Request) (*http.Response, error) {
	ctx, cancel := context.WithTimeout(request.Context(), t.limit())
	end, _ := ctx.Deadline()
	left := time.Until(end).Milliseconds()
	if left <= 0 {
		cancel()
		if request.Body != nil {
			request.Body.Close()
		}
		return nil, fmt.Errorf("no time is left: %w", context.DeadlineExceeded)
	}
	request = request.Clone(ctx)
	request.Header.Set(Header, strconv.FormatInt(left, 10))
	response, err := t.next().RoundTrip(request)
	if err != nil {
		cancel()
		return nil, err
	}
	// Only the headers have arrived, so the timer must run on until the body is closed.
	response.Body = timedBody{response.Body, cancel}
	return response, nil
}

func (t Transport) limit() time.Duration {
	if t.Limit > 0 {
		return t.Limit
	}
	return defaultLimit
}

func (t Transport) next() http.RoundTripper {
	if t.Next != nil {
		return t.Next
	}
	return http.DefaultTransport
}

type timedBody struct {
	io.ReadCloser
	cancel context.CancelFunc
}

func (b timedBody) Close() error {
	defer b.cancel()
	return b.ReadCloser.Close()
}
