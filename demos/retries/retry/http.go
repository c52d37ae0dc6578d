package retry

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"time"
)

const maxBody = 8 << 20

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
		body, err = exchange(client, request.Clone(ctx))
		return err
	})
	return body, err
}

func exchange(client *http.Client, request *http.Request) (body []byte, err error) {
	if request.GetBody != nil {
		if request.Body, err = request.GetBody(); err != nil {
			return nil, fmt.Errorf("get the request's body: %w", err)
		}
	}
	response, err := client.Do(request)
	if err != nil {
		return nil, markNoAnswer(request, err)
	}
	defer response.Body.Close()
	body, err = io.ReadAll(io.LimitReader(response.Body, maxBody+1))
	switch {
	case response.StatusCode/100 != 2:
		return nil, markStatus(request, response, &StatusError{response.StatusCode, body})
	case err != nil:
		return nil, markNoAnswer(request, fmt.Errorf("read the answer: %w", err))
	case len(body) > maxBody:
		return nil, fmt.Errorf("the answer has more than %d bytes", maxBody)
	}
	return body, nil
}

// markNoAnswer assumes that the work may have been done, unless there was never a connection.
func markNoAnswer(request *http.Request, err error) error {
	failure, ok := errors.AsType[*net.OpError](err)
	if (ok && failure.Op == "dial") || isIdempotent(request) {
		return Transient(err, 0)
	}
	return err
}

func markStatus(request *http.Request, response *http.Response, err error) error {
	switch response.StatusCode {
	case http.StatusTooManyRequests:
		return Transient(err, retryAfter(response))
	case http.StatusInternalServerError, http.StatusBadGateway,
		http.StatusServiceUnavailable, http.StatusGatewayTimeout:
		// A proxy may send any of these after the work was done.
		if isIdempotent(request) {
			return Transient(err, retryAfter(response))
		}
	}
	return err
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
