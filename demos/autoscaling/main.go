// A platform runs as many instances of a report service as its requests need, down to none.
package main

import (
	"flag"

	"demos/kit"
)

var (
	listen      = flag.String("listen", "localhost:8080", "the address of this server")
	platformURL = kit.URL("platform", "http://localhost:8080", "the address of the platform")
	storeURL    = kit.URL("store", "http://localhost:8081", "the address of the store")
	folder      = flag.String("folder", "reports", "where the store keeps the reports")

	noDrain    = flag.Bool("no-drain", false, "a mistake: instances are stopped while they work")
	background = flag.Bool("background", false, "a mistake: a goroutine works after the answer")
)

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show the pattern in one process", Run: tour},
		kit.Command{Name: "platform", About: "hold requests, and run instances", Run: runPlatform},
		kit.Command{Name: "store", About: "keep the finished reports", Run: runStore},
		kit.Command{Name: "check", About: "ask for reports in bursts", Run: check},
		kit.Command{Name: "audit", About: "check scaling to zero, and up again", Run: audit},
	)
}
