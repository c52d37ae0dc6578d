package main

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"demos/kit"
	"demos/work-queues/queue"
)

const workTime = 50 * time.Millisecond

var errNoAddress = errors.New("the address is empty")

func runWorker(ctx context.Context) error {
	s, err := openShop(settings)
	if err != nil {
		return err
	}
	defer s.redis.Close()
	s.queue.Work(ctx, 200*time.Millisecond, s.handler(s.makeLabel))
	return nil
}

func (s shop) handler(work queue.Handler) queue.Handler {
	if !*ackFirst {
		return work
	}
	// This is the mistake, and what BRPOP or an automatic acknowledgement does. The message is
	// gone while the worker works, so nothing brings it back if the worker dies. It validates
	// first, so without a fault it behaves like the right version.
	return func(ctx context.Context, m queue.Message) error {
		if m.Body == "" {
			return errNoAddress
		}
		if err := s.queue.Ack(ctx, m); err != nil {
			return err
		}
		return work(ctx, m)
	}
}

// makeLabel is idempotent: HSETNX changes nothing if the shipment has its label.
func (s shop) makeLabel(ctx context.Context, m queue.Message) error {
	if m.Body == "" {
		return errNoAddress
	}
	if !kit.Sleep(ctx, workTime) {
		return ctx.Err()
	}
	encoded, err := json.Marshal(label{m.Body, m.Delivery})
	if err != nil {
		return err
	}
	return s.redis.HSetNX(ctx, s.labels, m.ID, encoded).Err()
}
