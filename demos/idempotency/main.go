// A bank charges each payment once, however often the customer's app sends it.
package main

import (
	"flag"

	"demos/kit"
)

var (
	listen   = flag.String("listen", "localhost:8080", "the address of this server")
	bankURLs = kit.URLs("banks", "http://localhost:8080", "the bank's instances, with commas")

	outsideTx = flag.Bool("outside-tx", false,
		"a mistake: the charge commits apart from the transaction of its key")
)

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show the pattern, all in one process", Run: tour},
		kit.Command{Name: "bank", About: "take payments", Run: runBank},
		kit.Command{Name: "check", About: "pay with duplicates, and check the charges", Run: check},
	)
}
