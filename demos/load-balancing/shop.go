package main

import (
	"context"
	"net/http"
	"time"

	"demos/kit"
	"demos/load-balancing/balance"
)

const (
	fall = 3
	rise = 2
)

type shop struct {
	balancer *balance.Balancer
	client   kit.Client
}

func runShop(ctx context.Context) error {
	s, err := newShop(ctx, *pricesURLs, *interval, 300*time.Millisecond)
	if err != nil {
		return err
	}
	go s.balancer.Run(ctx)
	mux := http.NewServeMux()
	mux.Handle("GET /price", kit.Handler(func(r *http.Request) (any, error) {
		return s.price(r.Context())
	}))
	return kit.Serve(ctx, *listen, mux)
}

func newShop(
	ctx context.Context, instances []string, interval, timeout time.Duration,
) (shop, error) {
	config := balance.Config{
		Probe: func(ctx context.Context, address string) error {
			return kit.Client{}.Call(ctx, "GET", address+"/healthz", nil, nil)
		},
		Interval:   interval,
		Timeout:    interval / 2,
		Fall:       fall,
		Rise:       rise,
		MinHealthy: 0.5,
	}
	if *trustProbes {
		// The mistake. When the database is down, all instances fail their probes together, and
		// the shop refuses requests that each of them could answer.
		config.MinHealthy = 0
	}
	balancer, err := balance.New(config)
	if err != nil {
		return shop{}, err
	}
	balancer.Set(instances)
	balancer.ProbeAll(ctx)
	return shop{balancer, kit.Client{Timeout: timeout}}, nil
}

func (s shop) price(ctx context.Context) (quote, error) {
	address, done, err := s.balancer.Pick()
	if err != nil {
		return quote{}, kit.Status(http.StatusServiceUnavailable, "%v", err)
	}
	if *noDefer {
		// The mistake. An error returns before done, so the instance looks busy for ever.
		answer, err := s.ask(ctx, address)
		if err != nil {
			return quote{}, err
		}
		done()
		return answer, nil
	}
	defer done()
	return s.ask(ctx, address)
}

func (s shop) ask(ctx context.Context, address string) (answer quote, err error) {
	if err := s.client.Call(ctx, "GET", address+"/price", nil, &answer); err != nil {
		return quote{}, kit.Status(http.StatusBadGateway, "%v", err)
	}
	return answer, nil
}
