// A payment service moves money between two databases, with two-phase commit.
package main

import (
	"flag"

	"demos/kit"
)

var (
	listen      = flag.String("listen", "localhost:8080", "the address of this server")
	paymentsURL = kit.URL("payments", "http://localhost:8080", "the service's address")
	bank2URL    = flag.String("bank2", "", "the database of bank2 (default: DATABASE_URL)")

	twoCommits = flag.Bool("two-commits", false, "a mistake: commit one bank, and then the other")
)

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show the pattern, all in one process", Run: tour},
		kit.Command{Name: "payments", About: "make transfers, and recover them", Run: runPayments},
		kit.Command{Name: "check", About: "make transfers, and check both banks", Run: check},
	)
}
