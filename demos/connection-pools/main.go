// A shop queries its database through a pool of TCP connections.
package main

import (
	"flag"

	"demos/kit"
)

var (
	listen    = flag.String("listen", "localhost:8080", "the address of this server")
	dbAddress = flag.String("db", "localhost:8081", "the address of the database")
	shopURL   = kit.URL("shop", "http://localhost:8080", "the address of the shop")
	size      = flag.Int("size", 3, "the most connections of the shop's pool")

	reuseAfterTimeout = flag.Bool("reuse-after-timeout", false,
		"a mistake: a connection goes back to the pool although its answer has not come")
)

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show the pattern in one process", Run: tour},
		kit.Command{Name: "shop", About: "look up the carts of customers", Run: runShop},
		kit.Command{Name: "db", About: "answer one query after the other, over TCP", Run: runDB},
		kit.Command{Name: "load", About: "ask for carts until it is stopped", Run: load},
		kit.Command{Name: "audit", About: "check that the pool has its size", Run: audit},
	)
}
