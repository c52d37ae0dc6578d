// Three brokers keep a log of orders, and a controller picks their leader.
package main

import (
	"flag"
	"time"

	"demos/kit"
)

const threeBrokers = "localhost:8081,localhost:8082,localhost:8083"

var (
	listen     = flag.String("listen", "localhost:8081", "the address of this broker")
	brokers    = flag.String("brokers", threeBrokers, "the addresses of all brokers")
	controller = flag.String("controller", "localhost:8080", "the address of the controller")
	data       = flag.String("data", "journal", "the file of this broker or controller")

	minInSync = flag.Int("min-in-sync", 2, "the fewest copies of a committed record")
	tick      = kit.Positive("tick", 200*time.Millisecond, "the time between two heartbeats")
	loadTime  = kit.Positive("for", 3*time.Second, "how long the check produces records")

	acksOne = flag.Bool("acks-one", false, "a mistake: the leader confirms what only it has")
)

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show the pattern, in one process", Run: tour},
		kit.Command{Name: "init", About: "make a new broker's or controller's file", Run: runInit},
		kit.Command{Name: "broker", About: "lead or follow", Run: runBroker},
		kit.Command{Name: "controller", About: "keep the ISR, and elect", Run: runController},
		kit.Command{Name: "check", About: "produce and consume, and compare", Run: check},
	)
}
