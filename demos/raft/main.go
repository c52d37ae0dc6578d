// A key-value store on several servers, which Raft keeps equal.
package main

import (
	"flag"
	"time"

	"demos/kit"
)

var (
	listen  = flag.String("listen", "localhost:8081", "the address of this server")
	self    = flag.String("self", "", "this server among the members (default: as -listen)")
	members = flag.String("members", "localhost:8081,localhost:8082,localhost:8083", "all servers")
	folder  = flag.String("data", "data", "the folder of this server's log")
	isNew   = flag.Bool("new", false, "allow a missing log; only for this server's first start")

	heartbeat     = kit.Positive("heartbeat", 100*time.Millisecond, "the time between heartbeats")
	election      = kit.Positive("election", time.Second, "the shortest election timeout")
	snapshotEvery = flag.Uint64("snapshot-every", 10_000, "the entries between two snapshots")
	trace         = flag.Bool("trace", false, "log the status lines for faultlab store")
	checkFor      = kit.Positive("for", 4*time.Second, "how long the check begins new requests")

	forgetVote = flag.Bool("forget-vote", false, "a mistake: a restart loses the server's vote")
	noSync     = flag.Bool("no-sync", false, "a mistake: entries are acknowledged without fsync")
	localReads = flag.Bool("local-reads", false, "a mistake: the leader reads without ReadIndex")
)

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show the pattern, all in one process", Run: tour},
		kit.Command{Name: "server", About: "be one server of the store", Run: runServer},
		kit.Command{Name: "check", About: "use the store, and record a history", Run: check},
	)
}
