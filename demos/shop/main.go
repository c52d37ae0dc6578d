// A small shop that combines the other demos' packages, as a template for a project.
package main

import (
	"cmp"
	"context"
	"flag"
	"os"
	"time"

	"demos/kit"
	"demos/service-registry/registry"
	"demos/tracing/tracing"
)

// These are the same for all services, so they come from the environment, as DATABASE_URL does.
var (
	registryURL  = cmp.Or(os.Getenv("REGISTRY_URL"), "http://localhost:8500")
	collectorURL = cmp.Or(os.Getenv("COLLECTOR_URL"), "http://localhost:8090")
)

var (
	listen    = flag.String("listen", "localhost:8080", "the address at which others call this")
	version   = flag.String("version", "v1", "the version of orders; v2 fails each order")
	stateFile = flag.String("state", "release.json", "where the gateway keeps the release")
	books     = flag.Int("books", 8, "how many books the stock has at first")

	gatewayURL = kit.URL("gateway", "http://localhost:8080", "for checks: the gateway's address")
	releases   = flag.String("releases", "v2", "for load: the versions to release, with commas")
	stable     = flag.String("stable", "v1", "for audit: the version that must be stable at the end")
	patience   = kit.Positive("patience", time.Minute, "for load: how long an order may take")
	pace       = kit.Positive("pace", 200*time.Millisecond, "for load: the pause between requests")

	gatewayIDs = flag.Bool("gateway-ids", false, "a mistake: the gateway chooses an order's ID")
)

// These times are short, so that a simulated run is short. Multiply them by ten for production.
const (
	lease          = 1800 * time.Millisecond
	callTimeout    = 400 * time.Millisecond
	cooldown       = 500 * time.Millisecond
	drainTime      = 200 * time.Millisecond
	relayInterval  = 400 * time.Millisecond
	relayTimeout   = 3 * callTimeout
	checkInterval  = 300 * time.Millisecond
	exportInterval = 700 * time.Millisecond
)

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show the shop, all in one process", Run: tour},
		kit.Command{Name: "gateway", About: "route the customers' requests", Run: run(newGateway)},
		kit.Command{Name: "orders", About: "take orders", Run: run(newOrders)},
		kit.Command{Name: "stock", About: "reserve a book for each order", Run: run(newStock)},
		kit.Command{Name: "registry", About: "keep the list of instances", Run: runRegistry},
		kit.Command{Name: "collector", About: "store spans, and show traces", Run: runCollector},
		kit.Command{Name: "load", About: "order and release until it is stopped", Run: load},
		kit.Command{Name: "audit", About: "check orders, stock, release and trace", Run: audit},
	)
}

func runRegistry(ctx context.Context) error {
	server, err := registry.NewServer(lease)
	if err != nil {
		return err
	}
	go server.Run(ctx)
	return kit.Serve(ctx, *listen, server)
}

func runCollector(ctx context.Context) error {
	return kit.Serve(ctx, *listen, new(tracing.Collector).Handler())
}
