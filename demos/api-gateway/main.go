// One reverse proxy in two places: as the gateway of a shop, and as a sidecar in its mesh.
package main

import (
	"flag"
	"time"

	"demos/kit"
)

var (
	listen     = flag.String("listen", "localhost:8080", "the address of this server")
	name       = flag.String("name", "backend", "the name of this backend")
	backends   = flag.String("backends", "localhost:8081,localhost:8082", "the instances")
	gatewayURL = kit.URL("gateway", "http://localhost:8080", "the address of the gateway")
	controlURL = kit.URL("control", "http://localhost:8083", "the address of the control plane")
	sidecarURL = kit.URL("sidecar", "http://localhost:8084", "the address of the sidecar")
	interval   = kit.Positive("interval", 400*time.Millisecond, "how often the sidecar polls")

	hedgeWrites = flag.Bool("hedge-writes", false,
		"a mistake: the gateway also sends a copy of a late POST")
	forgetRoutes = flag.Bool("forget-routes", false,
		"a mistake: the sidecar takes a silent control plane for one without routes")
)

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show both patterns in one process", Run: tour},
		kit.Command{Name: "gateway", About: "authenticate and route users", Run: runGateway},
		kit.Command{Name: "sidecar", About: "forward the calls of a service", Run: runSidecar},
		kit.Command{Name: "control", About: "tell sidecars their routes", Run: runControl},
		kit.Command{Name: "backend", About: "give prices, and take orders", Run: runBackend},
		kit.Command{Name: "load", About: "call both proxies until it is stopped", Run: load},
		kit.Command{Name: "audit", About: "check orders, hedging and routes", Run: audit},
	)
}
