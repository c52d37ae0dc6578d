package queue

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"time"
)

const (
	redisTimeout  = time.Second
	maxRetryDelay = time.Hour
)

// A Handler returns nil only when its work is durable. It must be idempotent.
type Handler func(ctx context.Context, m Message) error

// Process handles one message. It returns ErrEmpty if there is none.
func (q *Queue) Process(ctx context.Context, handle Handler) error {
	receiving, cancel := context.WithTimeout(ctx, redisTimeout)
	defer cancel()
	m, err := q.Receive(receiving)
	if err != nil {
		return err
	}
	// After the visibility timeout another worker gets the message, so this one should stop.
	working, cancel := context.WithTimeout(ctx, q.config.VisibilityTimeout)
	defer cancel()
	failure := handle(working, m)

	// If the worker dies before it has reported, the visibility timeout brings the message back.
	reporting, cancel := context.WithTimeout(ctx, redisTimeout)
	defer cancel()
	if failure == nil {
		return q.Ack(reporting, m)
	}
	failure = fmt.Errorf("delivery %d of %s: %w", m.Delivery, m.ID, failure)
	return errors.Join(failure, q.Nack(reporting, m, q.retryDelay(m.Delivery)))
}

// retryDelay is partly random, so that messages that fail together do not return together.
func (q *Queue) retryDelay(delivery int) time.Duration {
	if delivery >= q.config.MaxDeliveries {
		return 0 // There will be no retry, so the message need not wait to become a dead letter.
	}
	delay := q.config.RetryDelay
	for range delivery - 1 {
		delay = min(2*delay, maxRetryDelay)
	}
	return delay + rand.N(delay/2)
}

// Work processes messages until ctx ends, and then finishes the one that it has. When the queue
// is empty, or after an error, it waits for the interval.
func (q *Queue) Work(ctx context.Context, interval time.Duration, handle Handler) {
	for ctx.Err() == nil {
		err := q.Process(context.WithoutCancel(ctx), handle)
		if err == nil {
			continue
		}
		if !errors.Is(err, ErrEmpty) {
			slog.Warn("the worker goes on after an error", "queue", q.config.Name, "err", err)
		}
		select {
		case <-ctx.Done():
		case <-time.After(interval):
		}
	}
}
