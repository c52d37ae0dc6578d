// The instances of a shop follow a configuration centre, and can start without it.
package main

import (
	"flag"

	"demos/kit"
)

var (
	listen    = flag.String("listen", "localhost:8080", "the address of this server")
	centreURL = kit.URL("centre", "http://localhost:8081", "the address of the centre")
	shopURLs  = kit.URLs("shops", "http://localhost:8080", "all instances, with commas")
	folder    = flag.String("folder", ".", "where this server keeps its file")

	noFile = flag.Bool("no-file", false, "a mistake: the shop has its settings only in memory")
)

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show the pattern in one process", Run: tour},
		kit.Command{Name: "centre", About: "store and deliver revisions", Run: runCentre},
		kit.Command{Name: "shop", About: "take orders under the current settings", Run: runShop},
		kit.Command{Name: "check", About: "publish revisions, and watch the shops", Run: check},
		kit.Command{Name: "audit", About: "check that a change reaches all shops", Run: audit},
	)
}
