// A shop keeps its prices in PostgreSQL and copies of them in Redis, where no old price stays.
package main

import (
	"flag"

	"demos/kit"
)

var (
	listen = flag.String("listen", "localhost:8080", "the address of this server")
	apps   = kit.URLs("apps", "http://localhost:8080", "the shop's instances, between commas")

	noLease = flag.Bool("no-lease", false, "a mistake: a reader stores its value unconditionally")
)

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show the pattern in one process", Run: tour},
		kit.Command{Name: "app", About: "serve and change prices", Run: runApp},
		kit.Command{Name: "check", About: "check that reads see confirmed writes", Run: check},
		kit.Command{Name: "audit", About: "compare the cache with the database", Run: audit},
	)
}
