// A payment service moves money between two banks, which first reserve it: try, confirm, cancel.
package main

import (
	"flag"
	"time"

	"demos/kit"
)

var (
	listen      = flag.String("listen", "localhost:8080", "the address of this server")
	name        = flag.String("name", "bank1", "the name of this bank, which chooses its tables")
	paymentsURL = kit.URL("payments", "http://localhost:8080", "the payment service's address")
	bank1URL    = kit.URL("bank1", "http://localhost:8081", "the address of bank1")
	bank2URL    = kit.URL("bank2", "http://localhost:8082", "the address of bank2")
	timeout     = kit.Positive("timeout", time.Second, "how long the manager waits for the banks")

	ignoreEmptyCancel = flag.Bool("ignore-empty-cancel", false,
		"a mistake: a bank does not record a cancel for which it has no reservation")
)

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show the pattern, all in one process", Run: tour},
		kit.Command{Name: "payments", About: "make transfers, and manage them", Run: runPayments},
		kit.Command{Name: "bank", About: "keep one account", Run: runBank},
		kit.Command{Name: "check", About: "make transfers, and check both banks", Run: check},
	)
}
