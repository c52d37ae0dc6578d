package main

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"demos/kit"
	"demos/raft/raft"
)

// patience is how long the last requests may take, when the faults are over.
const patience = 2 * time.Second

// check has one client for each server. Faultlab judges whether their history is linearizable.
func check(ctx context.Context) error {
	servers, err := memberURLs()
	if err != nil {
		return err
	}
	working, stop := context.WithTimeout(ctx, *checkFor)
	defer stop()
	waiting, giveUp := context.WithTimeout(ctx, *checkFor+patience)
	defer giveUp()

	var tasks sync.WaitGroup
	var leaders sync.Map
	for i, server := range servers {
		tasks.Go(func() { watch(working, server, &leaders) })
		tasks.Go(func() {
			u := user{client: client{servers: servers, current: i}, name: fmt.Sprint("c", i+1)}
			u.seen = map[string]string{"x": "0", "y": "0"}
			// On a key of its own a swap succeeds, so each history has one that does.
			err := u.act(waiting, u.name, "write", "1")
			if err == nil {
				err = u.act(waiting, u.name, "cas", "2")
			}
			// Each value is written once, so a read shows which write it has seen.
			for value := (i + 1) * 1000; err == nil && kit.Sleep(working, thinkTime()); value++ {
				err = u.act(waiting, either("x", "y"), either("write", "cas"), fmt.Sprint(value))
			}
			for _, key := range []string{"x", "y"} {
				if err == nil {
					err = u.recordRead(waiting, key)
				}
			}
			kit.Always("every-request-succeeds", err == nil, "%s: %v", u.name, err)
		})
	}
	tasks.Wait()
	return nil
}

func thinkTime() time.Duration { return rand.N(300 * time.Millisecond) }

func either(a, b string) string { return []string{a, b}[rand.N(2)] }

type user struct {
	client
	name string
	seen map[string]string
}

// act changes a key, and reads it.
func (u *user) act(ctx context.Context, key, f, value string) error {
	operation := kit.Operation{Process: u.name, F: f, Key: key}
	var err error
	isWritten := true
	if f == "write" {
		operation.Value = json.Number(value)
		operation.Record("invoke")
		err = u.write(ctx, key, value)
	} else {
		operation.Value = []json.Number{json.Number(u.seen[key]), json.Number(value)}
		operation.Record("invoke")
		isWritten, err = u.cas(ctx, key, u.seen[key], value)
		operation.Value = isWritten
	}
	if err != nil {
		kit.Operation{Process: u.name, F: operation.F, Key: key}.Record("info")
		return err
	}
	operation.Record("ok")
	if isWritten {
		u.seen[key] = value
	}
	// The read tries the other servers first, in case one of them wrongly believes that it leads.
	u.current = (u.current + 1) % len(u.servers)
	return u.recordRead(ctx, key)
}

func (u *user) recordRead(ctx context.Context, key string) error {
	operation := kit.Operation{Process: u.name, F: "read", Key: key}
	operation.Record("invoke")
	value, exists, err := u.read(ctx, key)
	if err != nil {
		operation.Record("fail")
		return err
	}
	if exists {
		operation.Value = json.Number(value)
		u.seen[key] = value
	}
	operation.Record("ok")
	return nil
}

// watch asks a server for its status, as monitoring would, and notes who leads which term.
func watch(ctx context.Context, server string, leaders *sync.Map) {
	monitor := kit.Client{Timeout: attemptTimeout}
	for kit.Sleep(ctx, 400*time.Millisecond) {
		var status raft.Status
		if monitor.Call(ctx, "GET", server+"/status", nil, &status) != nil {
			continue
		}
		kit.Sometimes("a-snapshot-is-installed", status.Installed > 0)
		if status.Role == raft.Leader {
			first, _ := leaders.LoadOrStore(status.Term, server)
			kit.Always("one-leader-per-term", first == server,
				"%s and %s both lead term %d", first, server, status.Term)
			kit.Sometimes("a-fourth-term-has-a-leader", status.Term >= 4)
		}
	}
}
