// An app sets a thermostat through its twin in the cloud, and never undoes a change by hand.
package main

import (
	"flag"

	"demos/kit"
)

var (
	listen    = flag.String("listen", "localhost:8080", "the address of this server")
	cloudURL  = kit.URL("cloud", "http://localhost:8080", "the address of the cloud")
	deviceURL = kit.URL("thermostat", "http://localhost:8081", "the thermostat's address")
	folder    = flag.String("folder", ".", "where this server keeps its file")

	unconditional = flag.Bool("unconditional", false, "a mistake: each new command is obeyed")
)

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show the pattern in one process", Run: tour},
		kit.Command{Name: "cloud", About: "keep the twin", Run: runCloud},
		kit.Command{Name: "thermostat", About: "follow the twin and the dial", Run: runThermostat},
		kit.Command{Name: "check", About: "use the app and the dial in turn", Run: check},
		kit.Command{Name: "audit", About: "check that a command gets through", Run: audit},
	)
}
