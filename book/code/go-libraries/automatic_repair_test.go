package libraries

import (
	"testing"
	"time"

	"golang.org/x/time/rate"
)

func TestANewGuardAllowsNoRestart(t *testing.T) {
	withFakeClock(t, func(t *testing.T) {
		equal(t, "a new limiter allows", rate.NewLimiter(rate.Every(time.Hour), 1).Allow(), true)

		restart := GuardRestarts(func(string) error { return nil })
		failsWith(t, "at the start", restart("shop-1"), ErrTooManyRestarts)
		time.Sleep(time.Hour)
		check(t, restart("shop-1"))
		failsWith(t, "a second instance", restart("shop-2"), ErrTooManyRestarts)
	})
}
