// A shop finds the instances of a prices service through a registry with leases.
package main

import (
	"context"
	"flag"
	"time"

	"demos/kit"
	"demos/service-registry/registry"
)

var (
	listen      = flag.String("listen", "localhost:8080", "the address at which others call this")
	registryURL = kit.URL("registry", "http://localhost:8500", "the address of the registry")
	shopURL     = kit.URL("shop", "http://localhost:8080", "the address of the shop")
	running     = flag.String("running", "localhost:8081", "for audit: all instances, with commas")
	lease       = kit.Positive("lease", 900*time.Millisecond, "the lease that the registry grants")

	registerOnce = flag.Bool("register-once", false, "a mistake: an instance never registers again")
)

const timeout = 300 * time.Millisecond

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show the pattern, all in one process", Run: tour},
		kit.Command{Name: "registry", About: "keep the list of instances", Run: runRegistry},
		kit.Command{Name: "prices", About: "be an instance, and stay listed", Run: runPrices},
		kit.Command{Name: "shop", About: "watch the list, and call the instances", Run: runShop},
		kit.Command{Name: "load", About: "ask the shop for prices until it is stopped", Run: load},
		kit.Command{Name: "audit", About: "compare the shop's list with what runs", Run: audit},
	)
}

func runRegistry(ctx context.Context) error {
	server, err := registry.NewServer(*lease)
	if err != nil {
		return err
	}
	go server.Run(ctx)
	return kit.Serve(ctx, *listen, server)
}
