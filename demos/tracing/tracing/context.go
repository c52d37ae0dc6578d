// Package tracing follows a request through several services.
//
// A Tracer records spans, and passes their context on in the W3C header traceparent. An Exporter
// sends the spans in batches to a Collector, which puts the traces together.
package tracing

import (
	"context"
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// A SpanContext is what a span's children must know of it. Its zero value means no span.
type SpanContext struct {
	TraceID string // 32 hexadecimal digits
	SpanID  string // 16 hexadecimal digits
	Sampled bool
}

var traceparent = regexp.MustCompile(
	`^([0-9a-f]{2})-([0-9a-f]{32})-([0-9a-f]{16})-([0-9a-f]{2})(-.*)?$`)

// Parse reads a traceparent. If that is not valid it returns the zero value, so that a new trace
// begins: a bad header must not fail the request.
func Parse(header string) SpanContext {
	match := traceparent.FindStringSubmatch(header)
	if match == nil {
		return SpanContext{}
	}
	version, trace, span, rest := match[1], match[2], match[3], match[5]
	// Only a later version may have more fields.
	if version == "ff" || (version == "00" && rest != "") || isZero(trace) || isZero(span) {
		return SpanContext{}
	}
	flags, _ := strconv.ParseUint(match[4], 16, 8) // the expression has checked the digits
	return SpanContext{TraceID: trace, SpanID: span, Sampled: flags&1 == 1}
}

func isZero(id string) bool { return strings.Trim(id, "0") == "" }

// Traceparent returns the value for the header of a request or a message.
func (c SpanContext) Traceparent() string {
	if c.TraceID == "" {
		return ""
	}
	flags := 0
	if c.Sampled {
		flags = 1
	}
	return fmt.Sprintf("00-%s-%s-%02x", c.TraceID, c.SpanID, flags)
}

type contextKey struct{}

// WithParent returns a context in which new spans are children of this one.
func WithParent(ctx context.Context, parent SpanContext) context.Context {
	return context.WithValue(ctx, contextKey{}, parent)
}

// FromContext returns the current span's context. Write its TraceID into your logs.
func FromContext(ctx context.Context) SpanContext {
	current, _ := ctx.Value(contextKey{}).(SpanContext)
	return current
}
