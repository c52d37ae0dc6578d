// Payments refunds only for orders, which proves its name with a short-lived certificate.
package main

import (
	"flag"

	"demos/kit"
)

var (
	listen       = flag.String("listen", "localhost:8443", "the address of this server")
	authorityURL = kit.URL("authority", "http://localhost:8081", "the authority's address")
	paymentsURL  = kit.URL("payments", "https://localhost:8443", "the address of payments")
	file         = flag.String("file", "authority.json", "where the authority keeps its key")

	renewLate = flag.Bool("renew-late", false, "a mistake: renew just before the expiry")
)

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show the pattern in one process", Run: tour},
		kit.Command{Name: "authority", About: "issue certificates", Run: runAuthority},
		kit.Command{Name: "payments", About: "refund, but only for orders", Run: runPayments},
		kit.Command{Name: "check", About: "ask for refunds as orders and as images", Run: check},
		kit.Command{Name: "audit", About: "check that orders gets a refund", Run: audit},
	)
}
