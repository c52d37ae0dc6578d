// A shop shows its product page without reviews while the reviews service is slow or down.
package main

import (
	"flag"

	"demos/kit"
)

var (
	listen     = flag.String("listen", "localhost:8080", "the address of this server")
	shopURL    = kit.URL("shop", "http://localhost:8080", "the address of the shop")
	reviewsURL = kit.URL("reviews", "http://localhost:8081", "the address of the reviews")

	onlyFailures = flag.Bool("only-failures", false, "a mistake: slow calls count as good")
)

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show the pattern in one process", Run: tour},
		kit.Command{Name: "shop", About: "serve the product page", Run: runShop},
		kit.Command{Name: "reviews", About: "serve the reviews", Run: runReviews},
		kit.Command{Name: "visit", About: "load pages, and check how many wait", Run: visit},
		kit.Command{Name: "audit", About: "check that the reviews are back", Run: audit},
	)
}
