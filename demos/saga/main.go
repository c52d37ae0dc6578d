// A shop runs each order as a saga: it charges, takes stock, books a delivery and hands over.
package main

import (
	"flag"
	"time"

	"demos/kit"
)

var (
	listen      = flag.String("listen", "localhost:8080", "the address of this server")
	shopURL     = kit.URL("shop", "http://localhost:8080", "the address of the shop")
	servicesURL = kit.URL("services", "http://localhost:8081", "the participants' address")
	patience    = kit.Positive("patience", 10*time.Second, "when an order gives up an unknown step")

	unknownIsRefused = flag.Bool("unknown-is-refused", false,
		"a mistake: the shop takes each error of a step for a refusal")
)

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show the pattern, all in one process", Run: tour},
		kit.Command{Name: "shop", About: "take orders, and orchestrate their sagas", Run: runShop},
		kit.Command{Name: "services", About: "be bank, warehouse and courier", Run: runServices},
		kit.Command{Name: "load", About: "place orders until it is stopped", Run: load},
		kit.Command{Name: "audit", About: "check that each order took all or nothing", Run: audit},
	)
}
