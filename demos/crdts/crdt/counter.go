// Package crdt has a counter and a set whose replicas change them without asking each other, and
// a Replica that keeps such a state on disk and exchanges it with its peers.
//
// Values never change, so goroutines can share them, and the zero values are empty.
package crdt

import "maps"

// Sums both only grow. With one net sum, a merge could not tell which of two is newer.
type Sums struct {
	Up, Down int64
}

// A Counter is a PN-counter: it has the sums of each replica.
type Counter map[string]Sums

// Add counts at one replica. A replica that has lost its state needs a new id.
func (c Counter) Add(id string, amount int64) Counter {
	own := c[id]
	own.Up += max(amount, 0)
	own.Down -= min(amount, 0)
	return c.Merge(Counter{id: own})
}

// Merge takes the larger of each sum, so order and repetition do not matter.
func (c Counter) Merge(other Counter) Counter {
	merged := Counter{}
	maps.Copy(merged, c)
	for id, theirs := range other {
		merged[id] = Sums{max(c[id].Up, theirs.Up), max(c[id].Down, theirs.Down)}
	}
	return merged
}

// Value is the total of all replicas.
func (c Counter) Value() (total int64) {
	for _, sums := range c {
		total += sums.Up - sums.Down
	}
	return total
}
