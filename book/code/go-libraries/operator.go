package libraries

import (
	"log/slog"

	"k8s.io/client-go/util/workqueue"
)

// ReconcileNext handles one cluster from the queue. Call it until it returns false.
//
// AddRateLimited doubles a cluster's delay, by default from 5 ms up to 1,000 s.
// Only Forget resets it, or next month's first failure waits as long as today's last.
func ReconcileNext(
	queue workqueue.TypedRateLimitingInterface[string], reconcile func(string) error,
) bool {
	cluster, shutDown := queue.Get()
	if shutDown {
		return false
	}
	defer queue.Done(cluster)
	if err := reconcile(cluster); err != nil {
		slog.Warn("will reconcile again", "cluster", cluster, "error", err)
		queue.AddRateLimited(cluster)
		return true
	}
	queue.Forget(cluster)
	return true
}
