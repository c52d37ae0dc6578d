// Three hospitals train one linear model, and none hands over its rows.
package main

import (
	"flag"

	"demos/kit"
)

var (
	listen    = flag.String("listen", "localhost:8080", "the address of this server")
	serverURL = kit.URL("server", "http://localhost:8080", "the address of the server")
	name      = flag.String("name", "hospital-1", "hospital-1, hospital-2 or hospital-3")
	file      = flag.String("file", "model.json", "where the server keeps the model")

	anyRound = flag.Bool("any-round", false, "a mistake: a late update counts in the next round")
)

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show the pattern in one process", Run: tour},
		kit.Command{Name: "server", About: "average the updates of each round", Run: runServer},
		kit.Command{Name: "hospital", About: "train on one hospital's rows", Run: runHospital},
		kit.Command{Name: "check", About: "compare each round with central training", Run: check},
		kit.Command{Name: "audit", About: "check that the model learns", Run: audit},
	)
}
