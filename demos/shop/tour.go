package main

import (
	"context"
	"errors"
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"demos/kit"
	"demos/kit/postgres"
	"demos/releases/canary"
	"demos/service-registry/registry"
	"demos/tracing/tracing"
)

// A stage runs the services in one process. A map is its fake registry, and nothing runs in
// the background: the tour takes each step itself.
type stage struct {
	platform
	spans     tracing.Collector
	instances map[string][]registry.Instance
	steps     []func(context.Context) error
	cleanups  []func()
	gateway   string
}

func (s *stage) start(ctx context.Context) error {
	folder, err := os.MkdirTemp("", "shop")
	if err != nil {
		return err
	}
	s.cleanups = append(s.cleanups, func() { os.RemoveAll(folder) })
	s.instances = map[string][]registry.Instance{}
	databases := map[string]*pgxpool.Pool{}
	s.platform = platform{
		stateFile: filepath.Join(folder, "release.json"),
		timeout:   time.Minute,
		export:    func(span tracing.Span) { s.spans.Add(span) },
		discover: func(service string) func() []registry.Instance {
			return func() []registry.Instance { return s.instances[service] }
		},
		open: func(service, tables string) (*pgxpool.Pool, error) {
			if databases[service] == nil {
				db, drop, err := postgres.Scratch(ctx, tables)
				if err != nil {
					return nil, err
				}
				databases[service] = db
				s.cleanups = append(s.cleanups, drop)
			}
			return databases[service], nil
		},
	}
	for _, part := range []struct {
		build   func(platform) (service, error)
		version string
	}{{newOrders, "v1"}, {newOrders, "v2"}, {newStock, "v1"}, {newGateway, "v1"}} {
		s.version = part.version
		built, err := part.build(s.platform)
		if err != nil {
			return err
		}
		server := httptest.NewServer(built.handler)
		s.cleanups = append(s.cleanups, server.Close)
		s.steps = append(s.steps, built.step)
		address := server.Listener.Addr().String()
		instance := registry.Instance{ID: address, Address: address, Version: part.version}
		s.instances[built.name] = append(s.instances[built.name], instance)
		s.gateway = server.URL // the last one stays
	}
	return nil
}

func (s *stage) stop() {
	for _, cleanup := range slices.Backward(s.cleanups) {
		cleanup()
	}
}

func (s *stage) call(ctx context.Context, method, path string, out any) error {
	return kit.Client{}.Call(ctx, method, s.gateway+path, nil, out)
}

// order places an order, and lets the relays and the canary's check run once.
func (s *stage) order(ctx context.Context, number int) (answer receipt, err error) {
	err = s.call(ctx, "PUT", orderPath(number), &answer)
	for _, step := range s.steps {
		err = errors.Join(err, step(ctx))
	}
	return answer, err
}

func orderPath(number int) string {
	return fmt.Sprintf("/customers/customer-%d/orders/order-%d", number, number)
}

// tour follows one order through the shop, and then releases a bad version of orders.
func tour(ctx context.Context) error {
	var s stage
	defer s.stop()
	if err := s.start(ctx); err != nil {
		return err
	}
	first, err := s.order(ctx, 1)
	if err != nil {
		return err
	}
	fmt.Print("A customer orders a book:\n", tracing.Tree(s.spans.Spans(first.Trace)))
	fmt.Println("She is not sure that it has worked, and sends the request again.")
	if _, err := s.order(ctx, 1); err != nil {
		return err
	}

	var state canary.State
	if err := s.call(ctx, "PUT", "/releases/1/v2", &state); err != nil {
		return err
	}
	customers := 1
	for state.Phase == canary.Running {
		customers++
		_, err := s.order(ctx, customers)
		if err := errors.Join(err, s.call(ctx, "GET", "/release", &state)); err != nil {
			return err
		}
	}
	fmt.Printf("Version v2 of orders is released, and %s after %d more orders.\n",
		state.Phase, customers-1)

	var all []order
	var left int
	err = errors.Join(s.call(ctx, "GET", "/orders", &all), s.call(ctx, "GET", "/stock", &left))
	if err != nil {
		return err
	}
	statuses := map[string]int{}
	for _, order := range all {
		statuses[order.Status]++
	}
	fmt.Printf("%d customers have %d orders: %d confirmed, %d sold out. Books left: %d\n",
		customers, len(all), statuses[confirmed], statuses[soldOut], left)
	return nil
}
