package main

import (
	"time"

	"k8s.io/client-go/util/workqueue"
)

// reconcile is a controller with one object, whose writes all time out after a second.
func reconcile() {
	limiter := workqueue.DefaultTypedControllerRateLimiter[string]()
	queue := workqueue.NewTypedRateLimitingQueue(limiter)
	queue.Add("cluster")
	for {
		key, _ := queue.Get()
		event("write")
		time.Sleep(time.Second)
		queue.AddRateLimited(key)
		queue.Done(key)
	}
}
