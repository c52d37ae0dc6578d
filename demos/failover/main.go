// A primary copies a shop's orders to two replicas, and a monitor replaces it if it falls silent.
package main

import (
	"flag"
	"time"

	"demos/kit"
)

var (
	listen  = flag.String("listen", "localhost:8081", "the address of this server, as in -servers")
	servers = flag.String("servers", "localhost:8081,localhost:8082,localhost:8083", "all servers")
	data    = flag.String("data", "journal", "the file of this server")

	timeout   = kit.Positive("timeout", 150*time.Millisecond, "how long to wait for a server")
	downAfter = kit.Positive("down-after", 250*time.Millisecond, "how long a primary may be silent")
	loadTime  = kit.Positive("for", 3*time.Second, "how long the check places orders")

	async = flag.Bool("async", false, "a mistake: the primary confirms before a replica has a copy")
)

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show the pattern, in one process", Run: tour},
		kit.Command{Name: "init", About: "make the file of a new server", Run: runInit},
		kit.Command{Name: "server", About: "be the primary or a replica", Run: runServer},
		kit.Command{Name: "monitor", About: "replace a silent primary", Run: runMonitor},
		kit.Command{Name: "check", About: "place orders, and look for them", Run: check},
	)
}
