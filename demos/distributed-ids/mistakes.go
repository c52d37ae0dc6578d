package main

import (
	"context"
	"sync"
	"time"

	"demos/distributed-ids/snowflake"
)

// A trustingGenerator is the first mistake. It takes each millisecond that differs from the last
// one for a new one, so after a step back it uses milliseconds again.
type trustingGenerator struct {
	worker int64
	now    func() time.Time

	mu        sync.Mutex
	timestamp int64
	sequence  int64
}

func (g *trustingGenerator) Next(context.Context) (snowflake.ID, error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.sequence++
	if clock := g.now().UnixMilli() - snowflake.Epoch; clock != g.timestamp {
		g.timestamp = clock
		g.sequence = 0
	}
	return snowflake.Join(g.timestamp, g.worker, g.sequence), nil
}

// noStore is the second mistake. The generator notices a step back while it runs, but a new
// process has nothing to compare its clock with.
type noStore struct{}

func (noStore) Load(context.Context) (int64, error) { return 0, nil }
func (noStore) Save(context.Context, int64) error   { return nil }
