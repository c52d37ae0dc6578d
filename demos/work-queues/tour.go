package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"sync"
	"time"

	"demos/kit"
	"demos/kit/redis"
	"demos/work-queues/queue"
)

// tour lets a worker die with a message in its hands, and then sends a poison message.
func tour(ctx context.Context) error {
	// Without a server, this says how to start one.
	client, err := redis.Open(ctx, redis.URL())
	if err != nil {
		return err
	}
	defer client.Close()
	config := settings
	config.Name = "demo-tour-" + rand.Text()
	config.RetryDelay = time.Millisecond
	config.AllowLoss = true // Nobody needs these messages after the tour, so any Redis will do.
	s, err := openShop(config)
	if err != nil {
		return err
	}
	defer s.redis.Close()
	prefix := "{" + config.Name + "}:"
	defer s.redis.Del(context.WithoutCancel(ctx),
		prefix+"due", prefix+"bodies", prefix+"deliveries", prefix+"dead", prefix+"tags")

	report := func(_ context.Context, m queue.Message) error {
		if m.Body == "" {
			fmt.Printf("  w2, delivery %d of %s: %v\n", m.Delivery, m.ID, errNoAddress)
			return errNoAddress
		}
		fmt.Printf("  w2, delivery %d of %s: a label for %s\n", m.Delivery, m.ID, m.Body)
		return nil
	}
	drain := func() error {
		for kit.Sleep(ctx, 5*time.Millisecond) {
			err := s.queue.Process(ctx, report)
			if err != nil && !errors.Is(err, queue.ErrEmpty) && !errors.Is(err, errNoAddress) {
				return err
			}
			if left, err := s.queue.Len(ctx); err != nil || left == 0 {
				return err
			}
		}
		return ctx.Err()
	}

	fmt.Println("The shop sends m1, and the worker w1 dies while it works on it.")
	if err := s.queue.Send(ctx, "m1", "Leeds"); err != nil {
		return err
	}
	var w1 sync.WaitGroup
	w1.Go(func() {
		err = s.queue.Process(ctx, s.handler(func(_ context.Context, m queue.Message) error {
			fmt.Printf("  w1, delivery %d of %s: dies\n", m.Delivery, m.ID)
			runtime.Goexit() // Like a crash, this leaves no chance to report.
			return nil
		}))
	})
	w1.Wait()
	if err := errors.Join(err, drain()); err != nil {
		return err
	}

	fmt.Println("The shop sends m2, which has no address.")
	if err := errors.Join(s.queue.Send(ctx, "m2", ""), drain()); err != nil {
		return err
	}
	dead, err := s.queue.DeadLetters(ctx)
	if err != nil {
		return err
	}
	fmt.Println("The queue is empty. Dead letters:", slices.Sorted(maps.Keys(dead)))
	return nil
}
