// A service keeps the pages of a shop in a cache, in front of a slow database.
package main

import (
	"flag"
	"time"

	"demos/kit"
)

var (
	listen   = flag.String("listen", "localhost:8080", "the address of this server")
	dbURL    = kit.URL("db", "http://localhost:8081", "the address of the database")
	pagesURL = kit.URL("pages", "http://localhost:8080", "the address of the pages service")
	ttl      = kit.Positive("ttl", 10*time.Second, "how long a page is fresh; half as long, stale")

	everyMissLoads = flag.Bool("every-miss-loads", false,
		"a mistake: each request that misses sends a query of its own")
)

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show the pattern in one process", Run: tour},
		kit.Command{Name: "pages", About: "serve pages from the cache", Run: runPages},
		kit.Command{Name: "db", About: "fake a slow database", Run: runDB},
		kit.Command{Name: "load", About: "visit the home page until it is stopped", Run: load},
		kit.Command{Name: "audit", About: "check that the home page is served", Run: audit},
	)
}
