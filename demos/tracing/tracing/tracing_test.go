package tracing

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

const (
	traceID = "4bf92f3577b34da6a3ce929d0e0e4736"
	spanID  = "00f067aa0ba902b7"
	ids     = "-" + traceID + "-" + spanID + "-"
)

// direct leads to a handler without sockets.
func direct(handler http.Handler) roundTripper {
	return func(r *http.Request) (*http.Response, error) {
		recorder := httptest.NewRecorder()
		handler.ServeHTTP(recorder, r.Clone(context.Background()))
		return recorder.Result(), nil
	}
}

func TestParse(t *testing.T) {
	for header, want := range map[string]string{
		"00" + ids + "01":      "00" + ids + "01",
		"00" + ids + "02":      "00" + ids + "00",
		"01" + ids + "03-more": "00" + ids + "01",
		"00" + ids + "01-more": "",
		"ff" + ids + "01":      "",
		"00" + ids + "0A":      "",
		"":                     "",

		"00-" + traceID + "-0000000000000000-01": "",
	} {
		if got := Parse(header).Traceparent(); got != want {
			t.Errorf("%q is read as %q, want %q", header, got, want)
		}
	}
}

func TestTheEdgeDecidesAndTheOthersFollow(t *testing.T) {
	const whole = "a: GET /in\n  a: call /out (status 500)\n    b: GET /out (status 500)\n"
	for share, want := range map[float64]string{0: "", 1: whole} {
		var collector Collector
		export := func(span Span) { collector.Add(span) }
		a := Tracer{Service: "a", Share: share, Export: export}
		b := Tracer{Service: "b", Share: 1 - share, Export: export}
		fail := func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(500) }
		transport := a.Transport(direct(b.Middleware(http.HandlerFunc(fail))))
		call := func(_ http.ResponseWriter, r *http.Request) {
			transport.RoundTrip(httptest.NewRequestWithContext(r.Context(), "GET", "/out", nil))
		}
		request := httptest.NewRequest("GET", "/in", nil)
		request.Header.Set("Traceparent", "00"+ids+"01")
		a.Edge(http.HandlerFunc(call)).ServeHTTP(httptest.NewRecorder(), request)
		if got := Tree(collector.Spans("")); got != want || len(collector.Spans(traceID)) > 0 {
			t.Errorf("with the share %v the spans are %v, want\n%s", share, collector.spans, want)
		}
	}
}

func TestAPanicEndsTheSpan(t *testing.T) {
	var ended Span
	defer func() {
		if recover() == nil || ended.Error == "" {
			t.Errorf("the panic is hidden, or missing from %+v", ended)
		}
	}()
	tracer := Tracer{Share: 1, Export: func(span Span) { ended = span }}
	handler := tracer.Middleware(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		panic("broken")
	}))
	handler.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("GET", "/", nil))
}

func exportMany(exporter *Exporter, from, to int) {
	for id := from; id < to; id++ {
		exporter.Export(Span{TraceID: traceID, ID: fmt.Sprint(id)})
	}
}

func TestRunSendsByTimeBySizeAndAtTheEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var collector Collector
		exporter := NewExporter("http://c", &http.Client{Transport: direct(collector.Handler())})
		ctx, stop := context.WithCancel(t.Context())
		go exporter.Run(ctx, time.Second, time.Second)
		expect := func(want int) {
			t.Helper()
			synctest.Wait()
			if got := len(collector.Spans(traceID)); got != want {
				t.Fatalf("the collector has %d spans, want %d", got, want)
			}
		}
		exportMany(exporter, 0, 1)
		expect(0)
		time.Sleep(time.Second)
		expect(1)
		exportMany(exporter, 1, maxBatch+1)
		expect(maxBatch + 1)
		exportMany(exporter, -1, 0)
		stop()
		expect(maxBatch + 2)
	})
}

func TestASilentCollectorBlocksNobodyAndStoresNothingTwice(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var collector Collector
		recovered := make(chan struct{})
		transport := roundTripper(func(r *http.Request) (*http.Response, error) {
			response, _ := direct(collector.Handler())(r)
			select {
			case <-recovered:
				return response, nil
			case <-r.Context().Done():
				return nil, errors.New("the answer is lost")
			}
		})
		exporter := NewExporter("http://c", &http.Client{Transport: transport})
		go exporter.Run(t.Context(), time.Second, time.Second)
		begun := time.Now()
		exportMany(exporter, 0, maxQueue+5)
		waited := time.Since(begun)
		time.Sleep(3 * time.Second)
		close(recovered)
		time.Sleep(3 * time.Second)
		stored := len(collector.Spans(""))
		if waited > 0 || stored != maxQueue || exporter.Dropped() != 5 {
			t.Errorf("waited %v, stored %d, dropped %d", waited, stored, exporter.Dropped())
		}
	})
}

func TestTheCollectorForgetsTheOldest(t *testing.T) {
	var collector Collector
	for id := range maxSpans + 1 {
		collector.Add(Span{ID: fmt.Sprint(id)})
	}
	if collector.spans[0].ID != "1" || len(collector.stored) != maxSpans {
		t.Errorf("it begins at %s, and has %d", collector.spans[0].ID, len(collector.stored))
	}
}

func TestAHugeSpanDoesNotSinkItsBatch(t *testing.T) {
	var collector Collector
	exporter := NewExporter("http://c", &http.Client{Transport: direct(collector.Handler())})
	// JSON needs six bytes for this character.
	huge := strings.Repeat("<", maxBody/5)
	exporter.Export(Span{TraceID: traceID, ID: "huge", Name: huge, Error: huge})
	exportMany(exporter, 0, 9)
	if err := exporter.Flush(t.Context()); err != nil || len(collector.Spans("")) != 10 {
		t.Fatalf("%d of 10 spans have arrived, error: %v", len(collector.Spans("")), err)
	}
}

func TestARedirectDoesNotPassForADelivery(t *testing.T) {
	mux := http.NewServeMux()
	mux.Handle("old/", http.RedirectHandler("http://new/spans", http.StatusMovedPermanently))
	mux.Handle("new/", new(Collector).Handler())
	byURL := func(w http.ResponseWriter, r *http.Request) {
		r.Host = r.URL.Host
		mux.ServeHTTP(w, r)
	}
	exporter := NewExporter("http://old", &http.Client{Transport: direct(http.HandlerFunc(byURL))})
	exportMany(exporter, 0, 1)
	if err := exporter.Flush(t.Context()); err == nil || len(exporter.queue) != 1 {
		t.Fatalf("%d spans are still queued, error: %v", len(exporter.queue), err)
	}
}

func BenchmarkSpan(b *testing.B) {
	tracer := Tracer{Share: 1, Export: func(Span) {}}
	ctx := WithParent(b.Context(), Parse("00"+ids+"01"))
	for b.Loop() {
		_, end := tracer.Start(ctx, "work")
		end(nil)
	}
}
