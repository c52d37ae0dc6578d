// A user asks a search, which asks an index. Neither works longer than the user waits.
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
	limit     = kit.Positive("limit", time.Second, "the most time that a server gives a request")

	noPropagation = flag.Bool("no-propagation", false, "a mistake: the index gets no deadline")
	headersOnly   = flag.Bool("headers-only", false, "a mistake: the body has no timeout")
)

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show the pattern in one process", Run: tour},
		kit.Command{Name: "search", About: "answer queries with the index", Run: runSearch},
		kit.Command{Name: "index", About: "look up words", Run: runIndex},
		kit.Command{Name: "watch", About: "search, and check that work ends in time", Run: watch},
		kit.Command{Name: "audit", About: "check that a search succeeds", Run: audit},
	)
}
