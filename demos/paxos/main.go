// Three servers decide by Paxos which replica of a database is promoted in each failover.
package main

import (
	"flag"
	"time"

	"demos/kit"
)

var (
	listen   = flag.String("listen", "localhost:8081", "the address of this server")
	self     = flag.String("self", "", "this server among the members (default: as -listen)")
	members  = flag.String("members", "localhost:8081,localhost:8082,localhost:8083", "all servers")
	folder   = flag.String("data", "data", "the folder of this server's promises and votes")
	timeout  = kit.Positive("timeout", 200*time.Millisecond, "how long a phase may take")
	checkFor = kit.Positive("for", 2*time.Second, "how long the check begins new failovers")

	forgetful = flag.Bool("forgetful", false, "a mistake: a restart loses promises and votes")
)

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show the pattern, all in one process", Run: tour},
		kit.Command{Name: "init", About: "prepare the folder of a new server", Run: runInit},
		kit.Command{Name: "server", About: "be an acceptor and a proposer", Run: runServer},
		kit.Command{Name: "check", About: "check that no decision changes", Run: check},
	)
}
