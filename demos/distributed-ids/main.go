// Servers issue Snowflake IDs, which stay unique when their clocks step back.
package main

import (
	"flag"

	"demos/kit"
)

var (
	listen  = flag.String("listen", "localhost:8080", "the address of this server")
	worker  = flag.Int64("worker", 7, "the worker number, which no other generator may have")
	folder  = flag.String("data", ".", "the folder for the high-water mark")
	servers = flag.String("servers", "http://localhost:8080", "the generators, between commas")

	trustClock = flag.Bool("trust-clock", false, "a mistake: use the clock even if it steps back")
	noMark     = flag.Bool("no-mark", false, "a mistake: keep the last timestamp only in memory")
)

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show the pattern in one process", Run: tour},
		kit.Command{Name: "init", About: "make the mark of a new worker number", Run: runInit},
		kit.Command{Name: "generator", About: "issue IDs over HTTP", Run: runGenerator},
		kit.Command{Name: "check", About: "ask for IDs, and compare them", Run: check},
	)
}
