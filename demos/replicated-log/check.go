package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"demos/kit"
	"demos/replicated-log/replog"
)

// A client is the shop and its billing. It remembers what the brokers have told it.
type client struct {
	brokers   []string
	current   int
	confirmed map[int]string        // to the producer, by offset
	seen      map[int]replog.Record // by the consumer, by offset
}

// check produces and consumes. When the faults are over, billing must reach a new record, and
// must have seen each confirmed one at its offset.
func check(ctx context.Context) error {
	c := client{strings.Split(*brokers, ","), 0, map[int]string{}, map[int]replog.Record{}}
	end := time.Now().Add(*loadTime)
	for number := 1; kit.Sleep(ctx, 100*time.Millisecond); number++ {
		if time.Since(end) > 2500*time.Millisecond {
			return errors.New("the log does not work again after the faults")
		}
		order := fmt.Sprint("order-", number)
		var offset int
		if !c.call(ctx, "/append", replog.Record{Value: order}, &offset) {
			continue
		}
		earlier, isTaken := c.confirmed[offset]
		kit.Always("no-confirmed-record-is-lost", !isTaken, "%s had offset %d", earlier, offset)
		c.confirmed[offset] = order
		isOver := time.Now().After(end)
		if isOver {
			kit.Sleep(ctx, 100*time.Millisecond)
		}
		if isOver || number%4 == 0 {
			c.consume(ctx)
		}
		if !isOver || c.seen[offset].Value != order {
			continue
		}
		// A new leader may not have raised its high watermark yet.
		if next, _ := c.read(ctx, 0); next == len(c.seen) {
			c.audit()
			return nil
		}
	}
	return ctx.Err()
}

// consume acts as a consumer that has just started: it continues at the group's offset.
func (c *client) consume(ctx context.Context) {
	var from int
	if !c.call(ctx, "/offset", "billing", &from) {
		return
	}
	kit.Always("no-record-is-skipped", from <= len(c.seen), "billing continues at %d", from)
	if next, ok := c.read(ctx, from); ok {
		c.call(ctx, "/append", replog.Record{Group: "billing", Next: next}, nil)
	}
}

func (c *client) read(ctx context.Context, from int) (next int, ok bool) {
	var records []replog.Record
	ok = c.call(ctx, "/read", from, &records)
	for i, record := range records {
		if earlier, isSeen := c.seen[from+i]; isSeen {
			kit.Always("a-read-record-stays", earlier == record, "%v became %v", earlier, record)
		}
		c.seen[from+i] = record
	}
	return from + len(records), ok
}

func (c *client) audit() {
	for offset := range len(c.seen) {
		if order, ok := c.confirmed[offset]; ok {
			isKept := c.seen[offset].Value == order
			kit.Always("no-confirmed-record-is-lost", isKept, "%s had offset %d", order, offset)
			delete(c.confirmed, offset)
		}
	}
	kit.Always("no-confirmed-record-is-lost", len(c.confirmed) == 0, "%v", c.confirmed)
	first, last := c.seen[0], c.seen[len(c.seen)-1]
	kit.Sometimes("the-leader-changes", first.Epoch != last.Epoch)
}

// call tries the next broker after a failure.
func (c *client) call(ctx context.Context, path string, in, out any) bool {
	url := "http://" + c.brokers[c.current] + path
	err := kit.Client{Timeout: 300 * time.Millisecond}.Call(ctx, "POST", url, in, out)
	if err != nil {
		c.current = (c.current + 1) % len(c.brokers)
	}
	return err == nil
}
