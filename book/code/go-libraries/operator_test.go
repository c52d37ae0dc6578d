package libraries

import (
	"testing"
	"time"

	"k8s.io/client-go/util/workqueue"
)

// forgetless is a queue whose user never calls Forget.
type forgetless struct {
	workqueue.TypedRateLimitingInterface[string]
}

func (forgetless) Forget(string) {}

func TestASuccessResetsTheBackoff(t *testing.T) {
	withFakeClock(t, func(t *testing.T) {
		newQueue := func() workqueue.TypedRateLimitingInterface[string] {
			backoff := workqueue.DefaultTypedControllerRateLimiter[string]()
			return workqueue.NewTypedRateLimitingQueue(backoff)
		}
		// laterRetry returns how long one failure waits, after an outage that is over.
		laterRetry := func(queue workqueue.TypedRateLimitingInterface[string]) time.Duration {
			defer queue.ShutDown()
			outage := func(failures int) time.Duration {
				start := time.Now()
				queue.Add("db")
				for range failures {
					ReconcileNext(queue, func(string) error { return errDown })
				}
				ReconcileNext(queue, func(string) error { return nil })
				return time.Since(start)
			}
			outage(20)
			return outage(1)
		}
		equal(t, "without Forget", laterRetry(forgetless{newQueue()}), 1000*time.Second)
		equal(t, "with Forget", laterRetry(newQueue()), 5*time.Millisecond)
	})
}
