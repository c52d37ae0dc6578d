// An order passes through a gateway, a shop and a payment service, and leaves one trace.
package main

import (
	"context"
	"flag"

	"demos/kit"
	"demos/tracing/tracing"
)

var (
	listen       = flag.String("listen", "localhost:8080", "the address of this server")
	next         = kit.URL("next", "http://localhost:8081", "the service that this one calls")
	gatewayURL   = kit.URL("gateway", "http://localhost:8080", "the address of the gateway")
	collectorURL = kit.URL("collector", "http://localhost:8090", "the address of the collector")

	backgroundRetry = flag.Bool("background-retry", false,
		"a mistake: the shop retries with context.Background()")
)

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show the pattern, all in one process", Run: tour},
		kit.Command{Name: "gateway", About: "begin each trace", Run: run("gateway", gateway)},
		kit.Command{Name: "shop", About: "have each order paid", Run: run("shop", shop)},
		kit.Command{Name: "payment", About: "confirm each payment", Run: run("payment", payment)},
		kit.Command{Name: "collector", About: "store spans, and show traces", Run: runCollector},
		kit.Command{Name: "load", About: "place orders until it is stopped", Run: load},
		kit.Command{Name: "audit", About: "check that each order has one trace", Run: audit},
	)
}

func runCollector(ctx context.Context) error {
	return kit.Serve(ctx, *listen, new(tracing.Collector).Handler())
}
