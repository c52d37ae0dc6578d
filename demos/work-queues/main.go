// A shop hands the addresses of its shipments to workers, through a queue in Redis.
package main

import (
	"flag"

	"demos/kit"
)

var (
	listen  = flag.String("listen", "localhost:8080", "the address of this server")
	shopURL = kit.URL("shop", "http://localhost:8080", "the address of the shop")

	ackFirst = flag.Bool("ack-first", false, "a mistake: a worker acknowledges, and then works")
)

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show the pattern in one process", Run: tour},
		kit.Command{Name: "shop", About: "put shipments into the queue", Run: runShop},
		kit.Command{Name: "worker", About: "make a label for each shipment", Run: runWorker},
		kit.Command{Name: "check", About: "send shipments, and look for each", Run: check},
	)
}
