// The members of a cluster find out by gossip which of them are alive.
package main

import (
	"flag"
	"time"

	"demos/kit"
)

var (
	listen  = flag.String("listen", "localhost:8081", "this member's address, for UDP and HTTP")
	seeds   = flag.String("seeds", "localhost:8081,localhost:8082", "the members to join")
	members = flag.String("members", "localhost:8081,localhost:8082", "whom the check asks")

	period     = kit.Positive("period", 200*time.Millisecond, "the time between two probes")
	suspectFor = kit.Positive("suspect-for", 400*time.Millisecond, "the suspicion timeout")

	joinOnce = flag.Bool("join-once", false, "a mistake: a member asks its seeds only at the start")
)

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show the pattern, in one process", Run: tour},
		kit.Command{Name: "member", About: "gossip, and serve the list", Run: runMember},
		kit.Command{Name: "visit", About: "join, fall silent, and watch the lists", Run: visit},
		kit.Command{Name: "audit", About: "check that the lists are right", Run: audit},
	)
}
