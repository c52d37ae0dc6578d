// Miners order payments by proof of work, and a merchant's wallet follows their chain.
package main

import (
	"flag"
	"time"

	"demos/kit"
)

var (
	listen   = flag.String("listen", "localhost:8081", "the address of this server")
	self     = flag.String("self", "", "this server among the miners (default: as -listen)")
	miners   = flag.String("miners", "localhost:8081,localhost:8082", "all miners")
	zeros    = flag.Int("zeros", 8, "the zero bits with which a block's hash must begin")
	tries    = flag.Uint64("tries", 20, "the nonces that a miner tries at each tick")
	tick     = kit.Positive("tick", 50*time.Millisecond, "the time between two ticks")
	timeout  = kit.Positive("timeout", 10*time.Second, "how long a miner waits for a peer")
	checkFor = kit.Positive("for", 2*time.Second, "how long the check spends coins twice")

	byHeight = flag.Bool("by-height", false, "a mistake: the wallet never undoes a block")
)

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show the pattern, all in one process", Run: tour},
		kit.Command{Name: "miner", About: "mine, and keep the merchant's wallet", Run: runMiner},
		kit.Command{Name: "check", About: "check that miners and wallets agree", Run: check},
	)
}
