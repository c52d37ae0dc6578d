// A shop tells its warehouse of each order, through an outbox in PostgreSQL.
package main

import (
	"flag"

	"demos/kit"
)

var (
	listen       = flag.String("listen", "localhost:8080", "the address of this server")
	shopURL      = kit.URL("shop", "http://localhost:8080", "the address of the shop")
	warehouseURL = kit.URL("warehouse", "http://localhost:8081", "the address of the warehouse")

	dualWrite = flag.Bool("dual-write", false, "a mistake: the shop commits, and then publishes")
	noInbox   = flag.Bool("no-inbox", false, "a mistake: the warehouse applies each delivery")
)

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show the pattern, with all parts in one process", Run: tour},
		kit.Command{Name: "shop", About: "take orders, and relay their events", Run: runShop},
		kit.Command{Name: "warehouse", About: "pack a parcel for each event", Run: runWarehouse},
		kit.Command{Name: "load", About: "place orders until it is stopped", Run: load},
		kit.Command{Name: "audit", About: "check that each order has one parcel", Run: audit},
	)
}
