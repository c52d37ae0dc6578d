package main

import (
	"context"
	"fmt"
	"path"
	"slices"
	"time"

	"demos/kit"
	"demos/tracing/tracing"
)

// load places each order once, whatever the answer, so each order should have one trace.
func load(ctx context.Context) error {
	client := kit.Client{Timeout: time.Second}
	for number := 1; kit.Sleep(ctx, 150*time.Millisecond); number++ {
		url := fmt.Sprintf("%s/orders/order-%d", *gatewayURL, number)
		err := client.Call(ctx, "PUT", url, nil, nil)
		kit.Sometimes("an-order-fails", err != nil && ctx.Err() == nil)
	}
	return nil
}

// audit reads the collector. Faults may lose spans, but must not put one into a wrong trace. An
// order after the faults must leave a whole trace.
func audit(ctx context.Context) error {
	client := kit.Client{Timeout: time.Second}
	var lastTrace string
	if err := client.Call(ctx, "PUT", *gatewayURL+"/orders/last", nil, &lastTrace); err != nil {
		return fmt.Errorf("place an order after the faults: %w", err)
	}
	kit.Sleep(ctx, time.Second)
	var spans []tracing.Span
	if err := client.Call(ctx, "GET", *collectorURL+"/spans", nil, &spans); err != nil {
		return fmt.Errorf("read the spans: %w", err)
	}

	byID := map[string]tracing.Span{}
	traceOf := map[string]string{}
	orderOf := map[string]string{}
	attempts := map[string]int{}
	for _, span := range spans {
		order := path.Base(span.Name)
		if traceOf[order] == "" {
			traceOf[order] = span.TraceID
		}
		if orderOf[span.TraceID] == "" {
			orderOf[span.TraceID] = order
		}
		kit.Always("one-trace-for-each-order",
			traceOf[order] == span.TraceID && orderOf[span.TraceID] == order,
			"%s has the trace %.8s, but its span in the %s is in %.8s",
			order, traceOf[order], span.Service, span.TraceID)
		_, isRepeated := byID[span.ID]
		kit.Always("a-span-is-stored-once", !isRepeated, "the span %s of %s", span.ID, order)
		byID[span.ID] = span
		if span.Name == "call /payments/"+order {
			attempts[order]++
			kit.Sometimes("a-payment-is-retried", attempts[order] > 1)
		}
	}

	var chain []string
	for _, span := range spans {
		if span.TraceID == lastTrace && span.Service == "payment" {
			for chain = nil; span.ID != "" && len(chain) < len(spans); span = byID[span.ParentID] {
				chain = append(chain, span.Service)
			}
		}
	}
	chain = slices.Compact(chain)
	kit.Always("a-new-trace-is-whole", slices.Equal(chain, []string{"payment", "shop", "gateway"}),
		"the parents of the last payment lead through %v", chain)
	return nil
}
