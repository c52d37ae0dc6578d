package retry

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strconv"
	"time"
)

const maxBody = 8 << 20

var errTooLarge = fmt.Errorf("the answer has more than %d bytes", maxBody)

// A StatusError is an answer whose status is not 2xx.
type StatusError struct {
	Code int
	Body []byte
}

func (e *StatusError) Error() string { return fmt.Sprintf("status %d", e.Code) }

// Send makes the request under its context, and returns the body of the answer, of at most 8 MiB.
// It reads the body within the attempt, so an answer that breaks off is retried too.
//
// A request with a body needs GetBody, which http.NewRequest sets for readers of bytes and strings.
func (r *Retrier) Send(client *http.Client, request *http.Request) ([]byte, error) {
	if request.Body != nil && request.Body != http.NoBody {
		defer request.Body.Close()
		if request.GetBody == nil {
			return nil, errors.New("the request's body cannot be sent again: set GetBody")
		}
	}
	var body []byte
	err := r.Do(request.Context(), func(ctx context.Context) (err error) {
		body, err = exchange(*client, request.Clone(ctx))
		return err
	})
	return body, err
}

func exchange(client http.Client, request *http.Request) (body []byte, err error) {
	if request.GetBody != nil {
		if request.Body, err = request.GetBody(); err != nil {
			return nil, fmt.Errorf("get the request's body: %w", err)
		}
	}
	hops := &hopCounter{next: cmp.Or(client.Transport, http.DefaultTransport)}
	client.Transport = hops
	body, minWait, err := fetch(&client, request)
	// A server that redirects may have done the work, whatever becomes of the next hop.
	if (isIdempotent(request) && isTemporary(err)) || (hops.count == 1 && hadNoEffect(err)) {
		return nil, Transient(err, minWait)
	}
	return body, err
}

func fetch(client *http.Client, request *http.Request) ([]byte, time.Duration, error) {
	response, err := client.Do(request)
	if err != nil {
		return nil, 0, err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(io.LimitReader(response.Body, maxBody+1))
	switch {
	case response.StatusCode/100 != 2:
		return nil, retryAfter(response), &StatusError{response.StatusCode, body}
	case err != nil:
		return nil, 0, fmt.Errorf("read the answer: %w", err)
	case len(body) > maxBody:
		return nil, 0, errTooLarge
	}
	return body, 0, nil
}

// isTemporary includes the statuses that a proxy may send after the work was done.
func isTemporary(err error) bool {
	if status, ok := errors.AsType[*StatusError](err); ok {
		return slices.Contains([]int{429, 500, 502, 503, 504}, status.Code)
	}
	return err != nil && err != errTooLarge
}

// hadNoEffect is true of a 429, and of a request that never had a connection.
func hadNoEffect(err error) bool {
	if status, ok := errors.AsType[*StatusError](err); ok {
		return status.Code == http.StatusTooManyRequests
	}
	failure, ok := errors.AsType[*net.OpError](err)
	return ok && failure.Op == "dial"
}

type hopCounter struct {
	next  http.RoundTripper
	count int
}

func (h *hopCounter) RoundTrip(request *http.Request) (*http.Response, error) {
	h.count++
	return h.next.RoundTrip(request)
}

func isIdempotent(request *http.Request) bool {
	switch request.Method {
	case "", "GET", "HEAD", "OPTIONS", "PUT", "DELETE":
		return true
	}
	return request.Header.Get("Idempotency-Key") != ""
}

// retryAfter reads seconds or a date. Without either it returns zero.
func retryAfter(response *http.Response) time.Duration {
	header := response.Header.Get("Retry-After")
	// For a number that is too large, ParseUint returns the largest that fits.
	if seconds, _ := strconv.ParseUint(header, 10, 32); seconds > 0 {
		return time.Duration(seconds) * time.Second
	}
	if date, err := http.ParseTime(header); err == nil {
		return time.Until(date)
	}
	return 0
}
