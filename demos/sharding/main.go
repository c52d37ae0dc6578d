// Servers share a shop's carts, and hand some over when a server joins or leaves.
package main

import (
	"flag"
	"time"

	"demos/kit"
)

var (
	listen   = flag.String("listen", "localhost:8081", "the address of this server")
	founders = flag.String("founders", "localhost:8081,localhost:8082", "the first servers")
	data     = flag.String("data", "journal", "the file of this server")
	newcomer = flag.String("newcomer", "localhost:8083", "the server that the check lets join")
	loadTime = kit.Positive("for", 3*time.Second, "how long the check stores carts")

	serveWhileMoving = flag.Bool("serve-while-moving", false,
		"a mistake: a server takes writes for a slot until its copy has arrived")
)

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show the pattern, in one process", Run: tour},
		kit.Command{Name: "init", About: "make the file of a new server", Run: runInit},
		kit.Command{Name: "server", About: "keep some slots", Run: runServer},
		kit.Command{Name: "check", About: "store carts while a server comes and goes", Run: check},
	)
}
