// Package crdt has a counter and a set whose replicas change them without asking each other, and
// a Replica that keeps such a state on disk and exchanges it with its peers.
//
// Values never change, so goroutines can share them, and the zero values are empty.
package crdt

import (
	"cmp"
	"maps"
	"math/big"
)

// Sums both only grow. With one net sum, a merge could not tell which of two is newer. They have
// no upper limit, since a sum that overflowed would look older, and the merge would drop it.
type Sums struct {
	Up, Down *big.Int
}

// A Counter is a PN-counter: it has the sums of each replica.
type Counter map[string]Sums

// Add counts at one replica. A replica that has lost its state needs a new id.
func (c Counter) Add(id string, amount int64) Counter {
	own := c.sums(id)
	own.Up = new(big.Int).Add(own.Up, big.NewInt(max(amount, 0)))
	own.Down = new(big.Int).Sub(own.Down, big.NewInt(min(amount, 0)))
	return c.Merge(Counter{id: own})
}

// Merge takes the larger of each sum, so order and repetition do not matter.
func (c Counter) Merge(other Counter) Counter {
	merged := Counter{}
	maps.Copy(merged, c)
	for id := range other {
		ours, theirs := c.sums(id), other.sums(id)
		merged[id] = Sums{larger(ours.Up, theirs.Up), larger(ours.Down, theirs.Down)}
	}
	return merged
}

// Value is the total of all replicas. It can pass 64 bits although no replica's own share does.
func (c Counter) Value() *big.Int {
	total := new(big.Int)
	for id := range c {
		sums := c.sums(id)
		total.Add(total, sums.Up).Sub(total, sums.Down)
	}
	return total
}

// sums are zero for a replica that has not counted yet.
func (c Counter) sums(id string) Sums {
	return Sums{cmp.Or(c[id].Up, new(big.Int)), cmp.Or(c[id].Down, new(big.Int))}
}

func larger(a, b *big.Int) *big.Int {
	if a.Cmp(b) < 0 {
		return b
	}
	return a
}
