// Workers add loyalty points in a storage service, and take turns by a lock in Redis.
package main

import (
	"flag"
	"time"

	"demos/kit"
)

var (
	listen     = flag.String("listen", "localhost:8080", "the address of this server")
	workerURLs = kit.URLs("workers", "http://localhost:8080", "the workers, between commas")
	storageURL = kit.URL("storage", "http://localhost:8081", "the address of the storage")
	file       = flag.String("file", "points.json", "the file of the storage")
	ttl        = kit.Positive("ttl", time.Second, "how long a lease lasts without a renewal")
	checkFor   = kit.Positive("for", 3*time.Second, "how long the check adds points")

	noFencing = flag.Bool("no-fencing", false, "a mistake: the storage ignores the tokens")
	twoSteps  = flag.Bool("setnx-then-expire", false, "a mistake: the key gets its TTL afterwards")
)

func main() {
	kit.Main(
		kit.Command{Name: "tour", About: "show the pattern, all in one process", Run: tour},
		kit.Command{Name: "worker", About: "add a point for each request", Run: runWorker},
		kit.Command{Name: "storage", About: "keep the points, and check tokens", Run: runStorage},
		kit.Command{Name: "check", About: "check that no addition is lost", Run: check},
	)
}
