// A runbook restarts the instances of a shop that are slow, and a guard limits the restarts.
package main

import (
	"flag"

	"demos/kit"
)

var (
	listen      = flag.String("listen", "localhost:8080", "the address of this server")
	databaseURL = kit.URL("database", "http://localhost:8081", "the address of the database")
	shopURLs    = kit.URLs("shops", "http://localhost:8080", "all instances, with commas")
	file        = flag.String("file", "repairs.json", "where the guard keeps its record")

	noLimit = flag.Bool("no-limit", false, "a mistake: each slow instance is restarted")
)

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show the pattern in one process", Run: tour},
		kit.Command{Name: "database", About: "answer the shop's queries", Run: runDatabase},
		kit.Command{Name: "shop", About: "run one instance of the shop", Run: runShop},
		kit.Command{Name: "runbook", About: "restart instances that are slow", Run: runRunbook},
		kit.Command{Name: "check", About: "cause a leak, and count the restarts", Run: check},
	)
}
