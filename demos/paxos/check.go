package main

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"demos/kit"
)

// patience is how long the last decisions may take, when the faults are over.
const patience = 2500 * time.Millisecond

// check lets two controllers race in each failover. In the end a third proposes C for each of
// them, and must learn what the first two have learnt.
func check(ctx context.Context) error {
	servers := strings.Split(*members, ",")
	working, stop := context.WithTimeout(ctx, *checkFor)
	defer stop()
	waiting, giveUp := context.WithTimeout(ctx, *checkFor+patience)
	defer giveUp()

	var decisions sync.Map
	decide := func(name, value string, server int) {
		for ; kit.Sleep(waiting, 20*time.Millisecond); server++ {
			attempt, cancel := context.WithTimeout(waiting, 600*time.Millisecond)
			chosen, err := propose(attempt, servers[server%len(servers)], name, value)
			cancel()
			if err != nil {
				continue
			}
			first, _ := decisions.LoadOrStore(name, chosen)
			kit.Always("one-value-is-chosen", chosen == first,
				"%s was decided as %s, and then as %s", name, first, chosen)
			kit.Always("the-value-was-proposed", first == "A" || first == "B",
				"%s was first decided as %q", name, first)
			kit.Sometimes("the-second-controller-wins", first == "B")
			return
		}
	}
	var names []string
	var controllers sync.WaitGroup
	for number := 1; working.Err() == nil; number++ {
		name := fmt.Sprint("failover-", number)
		names = append(names, name)
		controllers.Go(func() { decide(name, "A", number) })
		controllers.Go(func() { decide(name, "B", number+1) })
		kit.Sleep(working, 400*time.Millisecond)
	}
	controllers.Wait()
	for i, name := range names {
		controllers.Go(func() { decide(name, "C", i) })
	}
	controllers.Wait()
	kit.Always("every-proposal-is-answered", waiting.Err() == nil,
		"some of the %d failovers are still open", len(names))
	return nil
}
