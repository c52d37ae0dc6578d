// Each replica of a shop changes a cart and counts sales alone, and merges with the others later.
package main

import (
	"flag"
	"time"

	"demos/kit"
)

var (
	listen   = flag.String("listen", "localhost:8081", "the address of this replica")
	replicas = flag.String("replicas", "localhost:8081,localhost:8082", "all replicas")
	data     = flag.String("data", "state.json", "the file of this replica")
	interval = kit.Positive("interval", 500*time.Millisecond, "how often it asks each peer")
	loadTime = kit.Positive("for", 2*time.Second, "how long the check makes changes")

	inMemory = flag.Bool("in-memory", false, "a mistake: a replica restarts empty, under its name")
)

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show the pattern, in one process", Run: tour},
		kit.Command{Name: "replica", About: "take changes, and merge", Run: runReplica},
		kit.Command{Name: "check", About: "make changes, and compare the replicas", Run: check},
	)
}
