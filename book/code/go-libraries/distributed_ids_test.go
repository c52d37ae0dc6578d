package libraries

import (
	"slices"
	"testing"

	"github.com/google/uuid"
)

func TestOrderIDsAscendAfterTheClockStepsBack(t *testing.T) {
	ordered := []string{must(NewOrderID())}
	// The fake clock stands still in the year 2000.
	withFakeClock(t, func(t *testing.T) {
		var random []string
		for range 5000 {
			random = append(random, uuid.New().String())
			ordered = append(ordered, must(NewOrderID()))
		}
		equal(t, "version 4 ascends", slices.IsSorted(random), false)
		equal(t, "version 7 ascends", slices.IsSorted(ordered), true)
	})
}
