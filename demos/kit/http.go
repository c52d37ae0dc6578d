package kit

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"time"
	"unicode/utf8"
)

const (
	// drainTime is how long a server that stops waits for the requests that it is working on.
	drainTime = 1500 * time.Millisecond
	maxBody   = 8 << 20
)

// Listen opens a TCP port, or says what to do about it.
func Listen(address string) (net.Listener, error) {
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return nil, fmt.Errorf("cannot listen on %s, so choose another address: %w", address, err)
	}
	return listener, nil
}

// Serve answers HTTP requests until ctx ends, and then lets those in flight finish.
func Serve(ctx context.Context, address string, handler http.Handler) error {
	listener, err := Listen(address)
	if err != nil {
		return err
	}
	return ServeOn(ctx, listener, handler)
}

// ServeOn is Serve for a port that is open already.
func ServeOn(ctx context.Context, listener net.Listener, handler http.Handler) error {
	server := &http.Server{Handler: handler, ReadHeaderTimeout: 5 * time.Second}
	failed := make(chan error, 1)
	go func() { failed <- server.Serve(listener) }()
	slog.Info("listening", "address", listener.Addr())
	select {
	case err := <-failed:
		return err
	case <-ctx.Done():
	}
	drain, cancel := context.WithTimeout(context.WithoutCancel(ctx), drainTime)
	defer cancel()
	if err := server.Shutdown(drain); err != nil {
		slog.Warn("closing connections that are still busy")
		return server.Close()
	}
	return nil
}

// A StatusError is an answer that is no success. Handlers return it, and so does Call.
type StatusError struct {
	Code    int
	Message string
}

func (e *StatusError) Error() string { return fmt.Sprintf("%d %s", e.Code, e.Message) }

// Status makes a StatusError.
func Status(code int, format string, values ...any) error {
	return &StatusError{code, fmt.Sprintf(format, values...)}
}

// Code returns the status in err. Without one it returns 0: the request may have had an effect.
func Code(err error) int {
	if status, ok := errors.AsType[*StatusError](err); ok {
		return status.Code
	}
	return 0
}

// A Handler returns its answer, which is sent as JSON. An error without a status is sent as 503.
type Handler func(r *http.Request) (any, error)

func (h Handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	answer, err := h(r)
	if status, ok := errors.AsType[*StatusError](err); ok {
		http.Error(w, status.Message, status.Code)
		return
	}
	if err != nil {
		slog.Warn("request failed", "method", r.Method, "path", r.URL.Path, "err", err)
		http.Error(w, "try again", http.StatusServiceUnavailable)
		return
	}
	body, err := json.Marshal(answer)
	if err != nil {
		slog.Error("cannot encode the answer", "path", r.URL.Path, "err", err)
		http.Error(w, "the answer cannot be sent as JSON", http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	// An error here means that the caller has gone.
	_, _ = w.Write(append(body, '\n'))
}

// Handle makes a Handler that calls the method with the body of each request.
func Handle[In, Out any](method func(context.Context, In) (Out, error)) Handler {
	return func(r *http.Request) (any, error) {
		body, err := Body[In](r)
		if err != nil {
			return nil, err
		}
		return method(r.Context(), body)
	}
}

// Body decodes the JSON of a request. Its error has the status 400.
func Body[T any](r *http.Request) (T, error) {
	var body T
	data, err := readAll(r.Body)
	if err == nil && !utf8.Valid(data) {
		// The decoder would replace such bytes, so that two different keys could become one.
		err = errors.New("it is not UTF-8")
	}
	if err == nil {
		err = json.Unmarshal(data, &body)
	}
	if err != nil {
		return body, Status(http.StatusBadRequest, "the body is not the expected JSON: %v", err)
	}
	return body, nil
}

// readAll refuses a body that is too long, whose beginning might pass for the whole.
func readAll(body io.Reader) ([]byte, error) {
	data, err := io.ReadAll(io.LimitReader(body, maxBody+1))
	if len(data) > maxBody {
		return nil, fmt.Errorf("it is longer than %d MiB", maxBody>>20)
	}
	return data, err
}

// A Client sends requests with JSON. It adds no retries to those of net/http, which may resend an
// idempotent request if a reused connection breaks.
type Client struct {
	Timeout   time.Duration     // for the whole exchange; zero leaves it to the context
	Transport http.RoundTripper // nil means http.DefaultTransport
	Header    http.Header       // is added to each request
}

// Call sends in as the body, and decodes the answer into out. Either may be nil.
func (c Client) Call(ctx context.Context, method, url string, in, out any) error {
	var body []byte
	if in != nil {
		var err error
		if body, err = json.Marshal(in); err != nil {
			return err
		}
	}
	request, err := http.NewRequestWithContext(ctx, method, url, bytes.NewReader(body))
	if err != nil {
		return err
	}
	if c.Header != nil {
		request.Header = c.Header.Clone()
	}
	client := http.Client{Timeout: c.Timeout, Transport: c.Transport}
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	answer, err := readAll(response.Body)
	if err != nil {
		return fmt.Errorf("read the answer of %s: %w", url, err)
	}
	if response.StatusCode/100 != 2 {
		return &StatusError{response.StatusCode, string(bytes.TrimSpace(answer))}
	}
	if out == nil {
		return nil
	}
	return json.Unmarshal(answer, out)
}
