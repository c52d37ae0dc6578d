// A shop's checkout keeps working while its product pages wait for recommendations.
package main

import (
	"flag"

	"demos/kit"
)

var (
	listen       = flag.String("listen", "localhost:8080", "the address of this server")
	shopURL      = kit.URL("shop", "http://localhost:8080", "the address of the shop")
	recommendURL = kit.URL("recommender", "http://localhost:8081", "the recommender's address")
	slots        = flag.Int("slots", 3, "how many workers may wait for recommendations")

	noBulkhead = flag.Bool("no-bulkhead", false, "a mistake: only a timeout and a fallback")
)

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show the pattern in one process", Run: tour},
		kit.Command{Name: "shop", About: "serve product pages and the checkout", Run: runShop},
		kit.Command{Name: "recommender", About: "recommend products", Run: runRecommender},
		kit.Command{Name: "load", About: "browse, and check that the checkout works", Run: load},
		kit.Command{Name: "audit", About: "check that no slot is lost", Run: audit},
	)
}
