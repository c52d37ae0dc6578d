// A shop spreads its requests over the instances of a prices service, and probes their health.
package main

import (
	"flag"
	"time"

	"demos/kit"
)

var (
	listen     = flag.String("listen", "localhost:8080", "the address of this server")
	name       = flag.String("name", "prices", "the name of this instance of prices")
	shopURL    = kit.URL("shop", "http://localhost:8080", "the address of the shop")
	dbURL      = kit.URL("db", "http://localhost:8089", "the address of the database")
	pricesURLs = kit.URLs("prices", "http://localhost:8081", "the instances, with commas")
	interval   = kit.Positive("interval", time.Second, "the time between two probes")

	noDefer = flag.Bool("no-defer", false,
		"a mistake: a request that fails is counted as open for ever")
	trustProbes = flag.Bool("trust-every-probe", false,
		"a mistake: the shop obeys the probes even if all instances fail them")
)

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show the pattern in one process", Run: tour},
		kit.Command{Name: "shop", About: "ask the instances for prices", Run: runShop},
		kit.Command{Name: "prices", About: "run one instance of prices", Run: runPrices},
		kit.Command{Name: "db", About: "fake the database that probes query", Run: runDB},
		kit.Command{Name: "load", About: "ask the shop until it is stopped", Run: load},
		kit.Command{Name: "audit", About: "check which instances get requests", Run: audit},
	)
}
