// An operator gives each database cluster as many members as its spec asks for.
package main

import (
	"flag"

	"demos/kit"
)

var (
	listen = flag.String("listen", "localhost:8080", "the address of this server")
	apiURL = kit.URL("api", "http://localhost:8080", "the address of the API server")
	file   = flag.String("file", "objects.json", "where the API server keeps its objects")

	noRequeue = flag.Bool("no-requeue", false, "a mistake: only an event causes a pass")
)

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show the pattern in one process", Run: tour},
		kit.Command{Name: "api", About: "store objects with versions", Run: runAPI},
		kit.Command{Name: "operator", About: "create and delete members", Run: runOperator},
		kit.Command{Name: "load", About: "resize a cluster until it is stopped", Run: load},
		kit.Command{Name: "audit", About: "check that the cluster has converged", Run: audit},
	)
}
