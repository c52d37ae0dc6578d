package failover

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"
)

// A Monitor replaces a silent primary. It keeps no state, and several may run at once.
type Monitor struct {
	Servers   []Peer
	Timeout   time.Duration // limits each call, and is the pause between two checks
	DownAfter time.Duration // how long there may be no primary
}

// Run watches the servers until ctx ends. It fails only for a missing setting.
func (m Monitor) Run(ctx context.Context) error {
	// With a DownAfter of zero, it would replace a healthy primary at each check.
	if len(m.Servers) == 0 || m.Timeout <= 0 || m.DownAfter <= 0 {
		return errors.New("a monitor needs servers, and both durations above zero")
	}
	for lastSeen := time.Now(); ctx.Err() == nil; {
		statuses := m.ask(ctx, Peer.Status)
		epoch := 0
		for _, status := range statuses {
			epoch = max(epoch, status.Promised)
		}
		for _, status := range statuses {
			if status.IsPrimary && status.Epoch == epoch {
				lastSeen = time.Now()
			}
		}
		// A monitor on the minority's side cannot win, and its fences would only depose a primary.
		if time.Since(lastSeen) > m.DownAfter && len(statuses) > len(m.Servers)/2 {
			promoted, err := m.Failover(ctx, epoch+1)
			slog.Info("failover", "epoch", epoch+1, "server", promoted+1, "err", err)
			lastSeen = time.Now()
		}
		select {
		case <-ctx.Done():
		case <-time.After(m.Timeout):
		}
	}
	return nil
}

// Failover fences a majority, promotes the most advanced of them, and returns its index, or -1.
func (m Monitor) Failover(ctx context.Context, epoch int) (int, error) {
	fenced := m.ask(ctx, func(server Peer, ctx context.Context) (Status, error) {
		return server.Fence(ctx, epoch)
	})
	// A majority includes a server with each confirmed write, and the rest can confirm no more.
	if len(fenced) <= len(m.Servers)/2 {
		return -1, fmt.Errorf("only %d of %d servers are fenced", len(fenced), len(m.Servers))
	}
	// The epoch counts first: a former primary may have many writes that were never confirmed.
	best := slices.MaxFunc(slices.Sorted(maps.Keys(fenced)), func(a, b int) int {
		return cmp.Or(fenced[a].Epoch-fenced[b].Epoch, fenced[a].Offset-fenced[b].Offset)
	})
	ctx, cancel := context.WithTimeout(ctx, m.Timeout)
	defer cancel()
	if _, err := m.Servers[best].Promote(ctx, epoch); err != nil {
		return -1, fmt.Errorf("promote in epoch %d: %w", epoch, err)
	}
	return best, nil
}

// ask calls all servers at once, and returns the answers by their index.
func (m Monitor) ask(
	ctx context.Context, call func(Peer, context.Context) (Status, error),
) map[int]Status {
	ctx, cancel := context.WithTimeout(ctx, m.Timeout)
	defer cancel()
	answers := map[int]Status{}
	var mu sync.Mutex
	var calls sync.WaitGroup
	for i, server := range m.Servers {
		calls.Go(func() {
			if status, err := call(server, ctx); err == nil {
				mu.Lock()
				defer mu.Unlock()
				answers[i] = status
			}
		})
	}
	calls.Wait()
	return answers
}
