// The instances of a search service limit each caller together, with token buckets in Redis.
package main

import (
	"flag"

	"demos/kit"
)

var (
	listen     = flag.String("listen", "localhost:8080", "the address of this server")
	searchURLs = kit.URLs("search", "http://localhost:8080", "its instances, with commas")
	rate       = flag.Float64("rate", 2, "the requests that a caller earns in a second")
	burst      = flag.Int("burst", 3, "the requests that a caller may send at once")
	failOpen   = flag.Bool("fail-open", false, "use local buckets while Redis fails")

	getThenSet = flag.Bool("get-then-set", false,
		"a mistake: the bucket is read and written with separate commands")
)

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show the pattern in one process", Run: tour},
		kit.Command{Name: "search", About: "run one instance of the search", Run: runSearch},
		kit.Command{Name: "load", About: "crawl the search until it is stopped", Run: load},
		kit.Command{Name: "audit", About: "check that a caller gets its quota", Run: audit},
	)
}
