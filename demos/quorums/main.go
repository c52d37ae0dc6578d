// Three nodes keep each value, and any of them reads and writes it at a quorum.
package main

import (
	"flag"
	"time"

	"demos/kit"
)

var (
	listen = flag.String("listen", "localhost:8081", "the address of this node, as in -nodes")
	nodes  = flag.String("nodes", "localhost:8081,localhost:8082,localhost:8083", "all nodes")
	data   = flag.String("data", "data", "the folder of this node")

	readQuorum  = flag.Int("r", 2, "how many replicas a read waits for")
	writeQuorum = flag.Int("w", 2, "how many replicas a write waits for")
	timeout     = kit.Positive("timeout", 100*time.Millisecond, "how long to wait for a replica")

	noWriteBack = flag.Bool("no-write-back", false, "a mistake: a read repairs nothing")
	answerAlone = flag.Bool("answer-alone", false, "a mistake: without a quorum, read locally")
)

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show the pattern, in one process", Run: tour},
		kit.Command{Name: "init", About: "prepare the folder of a new node", Run: runInit},
		kit.Command{Name: "node", About: "keep a replica, and coordinate requests", Run: runNode},
		kit.Command{Name: "load", About: "read and write, and print the history", Run: load},
		kit.Command{Name: "audit", About: "check that each node serves", Run: audit},
	)
}
