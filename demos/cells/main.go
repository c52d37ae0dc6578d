// A router keeps each tenant on its own servers, so that one tenant cannot take down all others.
package main

import (
	"flag"

	"demos/kit"
)

var (
	listen     = flag.String("listen", "localhost:8080", "the address of this server")
	name       = flag.String("name", "server", "the name of this server, which its answers show")
	layoutFile = flag.String("layout", "layout.json", "the file with the cells and the tenants")
	routerURL  = kit.URL("router", "http://localhost:8080", "the address of the router")

	failOver = flag.Bool("fail-over", false, "a mistake: any server replaces a dead one")
)

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show the pattern in one process", Run: tour},
		kit.Command{Name: "router", About: "pass requests to a tenant's servers", Run: runRouter},
		kit.Command{Name: "server", About: "serve shops and their imports", Run: runServer},
		kit.Command{Name: "check", About: "check which servers each tenant reaches", Run: check},
		kit.Command{Name: "flood", About: "check that an import spares the others", Run: flood},
	)
}
