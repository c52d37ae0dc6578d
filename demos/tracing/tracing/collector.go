package tracing

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
)

const (
	maxSpans = 50_000
	maxBody  = 4 << 20
)

type spanKey struct {
	trace, id string
}

// A Collector keeps the latest spans in memory. Its zero value is ready for use.
type Collector struct {
	mu     sync.Mutex
	spans  []Span // the oldest first
	stored map[spanKey]bool
}

// Add stores the spans that it does not have yet, and forgets the oldest if it is full.
func (c *Collector) Add(spans ...Span) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.stored == nil {
		c.stored = map[spanKey]bool{}
	}
	for _, span := range spans {
		if c.stored[spanKey{span.TraceID, span.ID}] {
			continue
		}
		c.stored[spanKey{span.TraceID, span.ID}] = true
		c.spans = append(c.spans, span)
		if len(c.spans) > maxSpans {
			delete(c.stored, spanKey{c.spans[0].TraceID, c.spans[0].ID})
			c.spans = c.spans[1:]
		}
	}
}

// Spans returns the spans of a trace, or all spans if the ID is empty.
func (c *Collector) Spans(traceID string) []Span {
	c.mu.Lock()
	defer c.mu.Unlock()
	found := []Span{}
	for _, span := range c.spans {
		if traceID == "" || span.TraceID == traceID {
			found = append(found, span)
		}
	}
	return found
}

// Handler takes batches at POST /spans. GET /spans answers with JSON, and GET /tree with text.
// Both take ?trace=ID.
func (c *Collector) Handler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("POST /spans", func(w http.ResponseWriter, r *http.Request) {
		var batch []Span
		body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxBody))
		if err != nil || json.Unmarshal(body, &batch) != nil {
			http.Error(w, "the body must be a list of spans, of up to 4 MiB", http.StatusBadRequest)
			return
		}
		c.Add(batch...)
	})
	// An error in writing an answer means that the caller has gone.
	mux.HandleFunc("GET /spans", func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(c.Spans(r.FormValue("trace")))
	})
	mux.HandleFunc("GET /tree", func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
		_, _ = fmt.Fprint(w, Tree(c.Spans(r.FormValue("trace"))))
	})
	return mux
}

// Tree draws each span below its parent. A span whose parent is lost begins a tree of its own.
// The clocks of machines differ, so the times only order the children of one span.
func Tree(spans []Span) string {
	spans = slices.Clone(spans)
	slices.SortStableFunc(spans, func(a, b Span) int { return a.Start.Compare(b.Start) })
	isKnown := map[spanKey]bool{}
	for _, span := range spans {
		isKnown[spanKey{span.TraceID, span.ID}] = true
	}
	children := map[spanKey][]Span{} // the zero key has the roots
	for _, span := range spans {
		parent := spanKey{span.TraceID, span.ParentID}
		if !isKnown[parent] {
			parent = spanKey{}
		}
		children[parent] = append(children[parent], span)
	}
	var text strings.Builder
	var draw func(parent spanKey, indent string)
	draw = func(parent spanKey, indent string) {
		below := children[parent]
		delete(children, parent) // so that bad IDs cannot make a loop
		for _, span := range below {
			fmt.Fprintf(&text, "%s%s: %s", indent, span.Service, span.Name)
			if span.Error != "" {
				fmt.Fprintf(&text, " (%s)", span.Error)
			}
			text.WriteByte('\n')
			draw(spanKey{span.TraceID, span.ID}, indent+"  ")
		}
	}
	draw(spanKey{}, "")
	return text.String()
}
