// A search rejects what it cannot answer in time, so that it still answers the rest.
package main

import (
	"flag"
	"time"

	"demos/kit"
)

var (
	listen    = flag.String("listen", "localhost:8080", "the address of this server")
	searchURL = kit.URL("search", "http://localhost:8080", "the address of the search")
	indexURL  = kit.URL("index", "http://localhost:8081", "the address of the index")
	every     = kit.Positive("every", 65*time.Millisecond, "the time between two requests of load")

	longQueue = flag.Bool("long-queue", false, "a mistake: 1,000 requests may wait, for any time")
)

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show the pattern in one process", Run: tour},
		kit.Command{Name: "search", About: "answer queries with the index", Run: runSearch},
		kit.Command{Name: "index", About: "look up words", Run: runIndex},
		kit.Command{Name: "load", About: "search, and check how long the queue is", Run: load},
		kit.Command{Name: "audit", About: "check that a small burst is served", Run: audit},
	)
}
