// A router releases new versions of a shop as canaries.
package main

import (
	"context"
	"flag"
	"net/http"
	"sync/atomic"

	"demos/kit"
)

var (
	listen    = flag.String("listen", "localhost:8080", "the address of this server")
	routerURL = kit.URL("router", "http://localhost:8080", "the address of the router")
	versions  = flag.String("versions", "v1=localhost:8081,v2=localhost:8082,v3=localhost:8083",
		"the address of each version; the router begins with v1")
	stateFile = flag.String("state", "release.json", "where the router keeps the release")
	version   = flag.String("version", "v1", "the shop's version; v2 fails one request in five")

	only5xx  = flag.Bool("only-5xx", false, "a mistake: a request without an answer is no error")
	inMemory = flag.Bool("in-memory", false, "a mistake: the router does not save the release")
)

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show the pattern, all in one process", Run: tour},
		kit.Command{Name: "router", About: "route users, and judge releases", Run: runRouter},
		kit.Command{Name: "shop", About: "be one version of the shop", Run: runShop},
		kit.Command{Name: "load", About: "release good and bad versions", Run: load},
		kit.Command{Name: "audit", About: "check that a good version is promoted", Run: audit},
	)
}

func runShop(ctx context.Context) error {
	return kit.Serve(ctx, *listen, shop(*version))
}

// shop answers with its version. The bad one starts well, and would pass a readiness check.
func shop(version string) http.Handler {
	var requests atomic.Int64
	return kit.Handler(func(*http.Request) (any, error) {
		if version == "v2" && requests.Add(1)%5 == 0 {
			return nil, kit.Status(http.StatusInternalServerError, "v2 has a bug")
		}
		return version, nil
	})
}
