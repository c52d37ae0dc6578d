// Package scale runs as many instances of a service as its requests need, down to none. A Scaler
// computes the number. A Pool starts and stops the instances, and is their activator: it holds a
// request until an instance has room for it.
package scale

import (
	"math"
	"slices"
	"time"
)

// A Scaler turns the number of requests in flight into a number of instances.
type Scaler struct {
	Target   int           // requests in flight for each instance; at least 1
	Min, Max int           // instances; derive Max from what the database can bear
	Window   time.Duration // how long the demand must stay low before instances go

	recent []proposal
}

type proposal struct {
	at        time.Time
	instances int
}

// Desired goes up at once, and down only to the highest number of the last Window.
func (s *Scaler) Desired(now time.Time, inFlight int) int {
	needed := int(math.Ceil(float64(inFlight) / float64(max(s.Target, 1))))
	// A proposal that is too old, or no higher than the new one, can never be the highest again.
	s.recent = slices.DeleteFunc(s.recent, func(old proposal) bool {
		return now.Sub(old.at) >= s.Window || old.instances <= needed
	})
	s.recent = append(s.recent, proposal{now, needed})
	return min(max(s.recent[0].instances, s.Min), s.Max)
}
