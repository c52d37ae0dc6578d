// A shop reads from a PostgreSQL standby, and its customers still see what they have saved.
package main

import (
	"flag"

	"demos/kit"
)

var (
	listen  = flag.String("listen", "localhost:8080", "the address of this server")
	shopURL = kit.URL("shop", "http://localhost:8080", "the address of the shop")

	anyReplica = flag.Bool("any-replica", false, "a mistake: read without checking the position")
)

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show the pattern in one process", Run: tour},
		kit.Command{Name: "shop", About: "save and show addresses", Run: runShop},
		kit.Command{Name: "check", About: "check what two users see", Run: check},
		kit.Command{Name: "audit", About: "check that the replica serves new writes", Run: audit},
	)
}
