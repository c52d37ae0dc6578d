// An app retries its calls to a prices service, but does not flood it during an outage.
package main

import (
	"flag"

	"demos/kit"
)

var (
	listen    = flag.String("listen", "localhost:8080", "the address of this server")
	appURL    = kit.URL("app", "http://localhost:8080", "the address of the app")
	pricesURL = kit.URL("prices", "http://localhost:8081", "the address of the prices service")

	noBudget = flag.Bool("no-budget", false, "a mistake: each call may use all its attempts")
)

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show the pattern in one process", Run: tour},
		kit.Command{Name: "app", About: "ask for prices, with retries", Run: runApp},
		kit.Command{Name: "prices", About: "serve prices, and count repeats", Run: runPrices},
		kit.Command{Name: "load", About: "use the app, and check the repeats", Run: load},
		kit.Command{Name: "audit", About: "check that the app has prices again", Run: audit},
	)
}
