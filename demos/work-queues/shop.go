package main

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"time"

	"demos/kit"
	"demos/kit/redis"
	"demos/work-queues/queue"
)

// The times are short so that a test of a few seconds sees them pass.
var settings = queue.Config{
	Name:              "demo-shipments",
	VisibilityTimeout: 500 * time.Millisecond,
	RetryDelay:        100 * time.Millisecond,
	MaxDeliveries:     3,
}

type shop struct {
	redis  *redis.Client
	queue  *queue.Queue
	labels string // the key of a hash that fakes the warehouse's database
}

type label struct {
	Address  string `json:"address"`
	Delivery int    `json:"delivery"` // the delivery of the message that made the label
}

func openShop(config queue.Config) (shop, error) {
	client, err := redis.New(redis.URL())
	if err != nil {
		return shop{}, err
	}
	q, err := queue.New(client, config)
	if err != nil {
		return shop{}, errors.Join(err, client.Close())
	}
	return shop{client, q, config.Name + ":labels"}, nil
}

func runShop(ctx context.Context) error {
	s, err := openShop(settings)
	if err != nil {
		return err
	}
	defer s.redis.Close()
	mux := http.NewServeMux()
	mux.Handle("PUT /shipments/{id}", kit.Handler(func(r *http.Request) (any, error) {
		err := s.queue.Send(r.Context(), r.PathValue("id"), r.FormValue("address"))
		if errors.Is(err, queue.ErrIDInUse) {
			return nil, kit.Status(http.StatusConflict, "%v", err)
		}
		if errors.Is(err, queue.ErrNotDurable) {
			return nil, kit.Status(http.StatusInternalServerError, "%v", err)
		}
		return "queued", err
	}))
	mux.Handle("GET /labels", kit.Handler(func(r *http.Request) (any, error) {
		stored, err := s.redis.HGetAll(r.Context(), s.labels).Result()
		labels := map[string]json.RawMessage{}
		for id, encoded := range stored {
			labels[id] = json.RawMessage(encoded)
		}
		return labels, err
	}))
	mux.Handle("GET /dead-letters", kit.Handler(func(r *http.Request) (any, error) {
		return s.queue.DeadLetters(r.Context())
	}))
	mux.Handle("POST /dead-letters/{id}/redrive", kit.Handler(func(r *http.Request) (any, error) {
		return "queued", s.queue.Redrive(r.Context(), r.PathValue("id"))
	}))
	return kit.Serve(ctx, *listen, http.TimeoutHandler(mux, time.Second, "try again"))
}
