package tracing

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"time"
)

// A Span is one finished piece of work.
type Span struct {
	TraceID  string        `json:"trace"`
	ID       string        `json:"id"`
	ParentID string        `json:"parent,omitempty"` // is empty in the root
	Service  string        `json:"service"`
	Name     string        `json:"name"`
	Start    time.Time     `json:"start"`
	Duration time.Duration `json:"duration"`
	Error    string        `json:"error,omitempty"`
}

// A Tracer records the spans of one service.
type Tracer struct {
	Service string
	// Share is the part of new traces that is sampled, from 0 to 1. A trace that has begun
	// elsewhere follows the decision that was made there.
	Share float64
	// Export gets each sampled span. It must not block, since a request is waiting.
	Export func(Span)
}

// Start begins a child of the span in ctx, or else a new trace. Call end once, with the result.
func (t Tracer) Start(ctx context.Context, name string) (_ context.Context, end func(error)) {
	parent := FromContext(ctx)
	current := SpanContext{TraceID: parent.TraceID, SpanID: newID(), Sampled: parent.Sampled}
	if parent.TraceID == "" {
		current.TraceID = newID() + newID()
		current.Sampled = rand.Float64() < t.Share
	}
	span := Span{
		TraceID: current.TraceID, ID: current.SpanID, ParentID: parent.SpanID,
		Service: t.Service, Name: name, Start: time.Now(),
	}
	return WithParent(ctx, current), func(err error) {
		span.Duration = time.Since(span.Start)
		if err != nil {
			span.Error = err.Error()
		}
		if current.Sampled && t.Export != nil {
			t.Export(span)
		}
	}
}

// newID is never zero, which the standard forbids.
func newID() string { return fmt.Sprintf("%016x", max(rand.Uint64(), 1)) }

// Middleware records a span for each request, as a child of the caller's span.
func (t Tracer) Middleware(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ctx := WithParent(r.Context(), Parse(r.Header.Get("Traceparent")))
		ctx, end := t.Start(ctx, r.Method+" "+r.URL.Path)
		result := errors.New("the handler has panicked")
		defer func() { end(result) }()
		recorder := &statusRecorder{ResponseWriter: w}
		next.ServeHTTP(recorder, r.WithContext(ctx))
		result = statusError(recorder.status)
	})
}

// Edge is Middleware for requests from outside. Each begins a new trace, so that no stranger
// decides what is sampled.
func (t Tracer) Edge(next http.Handler) http.Handler {
	traced := t.Middleware(next)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r = r.Clone(r.Context())
		r.Header.Del("Traceparent")
		traced.ServeHTTP(w, r)
	})
}

// Transport records a span for each outgoing call, until the answer's headers have come. It finds
// the parent in the request's context, and names the new span in the header.
func (t Tracer) Transport(next http.RoundTripper) http.RoundTripper {
	return roundTripper(func(r *http.Request) (*http.Response, error) {
		ctx, end := t.Start(r.Context(), "call "+r.URL.Path)
		r = r.Clone(ctx) // a RoundTripper must not change its caller's request
		r.Header.Set("Traceparent", FromContext(ctx).Traceparent())
		response, err := next.RoundTrip(r)
		if err != nil {
			end(err)
			return nil, err
		}
		end(statusError(response.StatusCode))
		return response, nil
	})
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func statusError(status int) error {
	if status >= http.StatusInternalServerError {
		return fmt.Errorf("status %d", status)
	}
	return nil
}

type statusRecorder struct {
	http.ResponseWriter
	status int
}

func (r *statusRecorder) WriteHeader(status int) {
	r.status = status
	r.ResponseWriter.WriteHeader(status)
}

// Unwrap lets an http.ResponseController flush and set deadlines.
func (r *statusRecorder) Unwrap() http.ResponseWriter { return r.ResponseWriter }
