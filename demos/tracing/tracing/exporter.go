package tracing

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"
)

const (
	maxQueue = 2048
	maxBatch = 256
	// A stranger chooses the path in a span's name. With so many characters in a name and in an
	// error, a full batch still fits into the collector's maxBody.
	maxText = 1000
)

// An Exporter sends spans to a collector in the background. If that is slow or down, the exporter
// drops spans: it never makes a request wait, and its queue is bounded.
type Exporter struct {
	url      string
	client   *http.Client
	hasBatch chan struct{}
	flushing sync.Mutex // only its holder takes spans from the queue

	mu      sync.Mutex
	queue   []Span
	dropped int
}

// NewExporter returns an exporter for the collector at this URL. The client must not be traced,
// or each batch would cause another span.
func NewExporter(url string, client *http.Client) *Exporter {
	// A redirect can turn the POST into a GET, whose 200 would pass for a delivery.
	direct := *client
	direct.CheckRedirect = func(*http.Request, []*http.Request) error {
		return http.ErrUseLastResponse
	}
	url = strings.TrimSuffix(url, "/")
	return &Exporter{url: url, client: &direct, hasBatch: make(chan struct{}, 1)}
}

// Export queues a span, or drops it if the queue is full. It shortens a long name or error.
func (e *Exporter) Export(span Span) {
	span.Name = fmt.Sprintf("%.*s", maxText, span.Name)
	span.Error = fmt.Sprintf("%.*s", maxText, span.Error)
	e.mu.Lock()
	defer e.mu.Unlock()
	if len(e.queue) == maxQueue {
		e.dropped++
		return
	}
	e.queue = append(e.queue, span)
	if len(e.queue) == maxBatch {
		select {
		case e.hasBatch <- struct{}{}:
		default:
		}
	}
}

// Dropped returns how many spans were given up. Make it a metric.
func (e *Exporter) Dropped() int {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.dropped
}

// Run flushes after each interval, when a batch is full, and once more when ctx ends. So end ctx
// after your server has stopped, and wait for Run. The timeout limits each flush.
func (e *Exporter) Run(ctx context.Context, interval, timeout time.Duration) {
	for isLast := false; !isLast; {
		select {
		case <-ctx.Done():
			isLast = true
		case <-e.hasBatch:
		case <-time.After(interval):
		}
		round, cancel := context.WithTimeout(context.WithoutCancel(ctx), timeout)
		if err := e.Flush(round); err != nil {
			slog.Warn("cannot export spans", "dropped", e.Dropped(), "err", err)
		}
		cancel()
	}
}

// Flush sends the queue in batches. A batch that fails stays queued, so it may arrive twice.
func (e *Exporter) Flush(ctx context.Context) error {
	e.flushing.Lock()
	defer e.flushing.Unlock()
	for {
		e.mu.Lock()
		batch := slices.Clone(e.queue[:min(len(e.queue), maxBatch)])
		e.mu.Unlock()
		if len(batch) == 0 {
			return nil
		}
		status, err := e.send(ctx, batch)
		if err != nil {
			return fmt.Errorf("send %d spans: %w", len(batch), err)
		}
		// A batch that the collector will never take must not hold up the others.
		isRefused := status == http.StatusBadRequest || status == http.StatusRequestEntityTooLarge
		if status != http.StatusOK && !isRefused {
			return fmt.Errorf("send %d spans: status %d", len(batch), status)
		}
		e.mu.Lock()
		e.queue = slices.Delete(e.queue, 0, len(batch))
		if isRefused {
			e.dropped += len(batch)
		}
		e.mu.Unlock()
		if len(batch) < maxBatch {
			return nil // what has come meanwhile waits for the next batch
		}
	}
}

func (e *Exporter) send(ctx context.Context, batch []Span) (status int, err error) {
	body, err := json.Marshal(batch)
	if err != nil {
		return 0, err
	}
	request, err := http.NewRequestWithContext(ctx, "POST", e.url+"/spans", bytes.NewReader(body))
	if err != nil {
		return 0, err
	}
	response, err := e.client.Do(request)
	if err != nil {
		return 0, err
	}
	return response.StatusCode, response.Body.Close()
}
