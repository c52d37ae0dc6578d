// Four validators keep a ledger of payments, and one of them lies.
package main

import (
	"flag"
	"time"

	"demos/kit"
)

const local = "localhost:8081,localhost:8082,localhost:8083,localhost:8084"

var (
	listen  = flag.String("listen", "localhost:8081", "the address of this server")
	self    = flag.String("self", "", "this server among the members (default: as -listen)")
	members = flag.String("members", local, "all validators; for the check, the honest ones")
	folder  = flag.String("data", ".", "the folder in which a validator notes that it has run")
	timeout = kit.Positive("timeout", 100*time.Millisecond, "the timeout of a step in round 1")
	pause   = kit.Positive("pause", 600*time.Millisecond, "the wait before each height")
	quiet   = kit.Positive("for", 2*time.Second, "how long the check waits for the faults to end")

	roundDown = flag.Bool("round-down", false, "a mistake: the quorum is 2n/3, rounded down")
)

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show the pattern, all in one process", Run: tour},
		kit.Command{Name: "validator", About: "be an honest validator", Run: runValidator},
		kit.Command{Name: "liar", About: "tell different things to different peers", Run: runLiar},
		kit.Command{Name: "check", About: "check that the ledgers agree, and grow", Run: check},
	)
}
