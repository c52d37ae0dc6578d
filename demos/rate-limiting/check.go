package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"sync"
	"time"

	"demos/kit"
)

// A request was admitted at some moment between these two.
type admission struct {
	sent, answered time.Time
}

// load lets a crawler ask all instances at once, well above its rate. Now and then a new user
// sends a single request.
func load(ctx context.Context) error {
	instances := *searchURLs
	var mu sync.Mutex
	var admitted []admission
	for round := 0; kit.Sleep(ctx, 120*time.Millisecond); round++ {
		var requests sync.WaitGroup
		for _, instance := range instances {
			requests.Go(func() {
				sent := time.Now()
				status, _ := search(ctx, instance, "crawler")
				kit.Sometimes("the-crawler-is-limited", status == http.StatusTooManyRequests)
				kit.Sometimes("redis-fails", status == http.StatusServiceUnavailable)
				if status == http.StatusOK {
					mu.Lock()
					defer mu.Unlock()
					admitted = append(admitted, admission{sent, time.Now()})
					checkLimit(admitted)
				}
			})
		}
		requests.Wait()
		if round%4 == 3 {
			user := fmt.Sprint("user-", round)
			status, _ := search(ctx, instances[0], user)
			kit.Always("others-are-not-limited", status != http.StatusTooManyRequests,
				"the only request of %s got %d", user, status)
		}
	}
	return nil
}

// checkLimit tests the bucket's promise for each span of time that ends with the last answer.
func checkLimit(admitted []admission) {
	end := admitted[len(admitted)-1].answered
	for _, first := range admitted {
		count := 0
		for _, other := range admitted {
			if !other.sent.Before(first.sent) {
				count++
			}
		}
		span := end.Sub(first.sent)
		if float64(count) > float64(*burst)+*rate*span.Seconds() {
			kit.Always("within-the-limit", false, "%d requests of the crawler passed in %v",
				count, span.Round(time.Millisecond))
			return
		}
	}
	kit.Always("within-the-limit", true, "")
}

// audit runs after the faults. A new caller gets its burst, and more once it has waited as told.
func audit(ctx context.Context) error {
	instances := *searchURLs
	passed := 0
	for tries := range *burst + 5 {
		instance := instances[tries%len(instances)]
		switch status, wait := search(ctx, instance, "auditor"); status {
		case http.StatusOK:
			passed++
		case http.StatusTooManyRequests:
			kit.Sleep(ctx, wait)
			status, _ = search(ctx, instance, "auditor")
			kit.Always("the-quota-is-granted", passed >= *burst && status == http.StatusOK,
				"%d requests passed, and the one after a wait of %v got %d", passed, wait, status)
			return nil
		}
	}
	return fmt.Errorf("%d requests passed, and none got 429", passed)
}

// search returns the status, or 0 without an answer, and the wait that Retry-After asks for.
func search(ctx context.Context, instance, caller string) (status int, wait time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, 300*time.Millisecond)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, "GET", instance+"/search?caller="+caller, nil)
	if err != nil {
		return 0, 0
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, 0
	}
	defer response.Body.Close()
	// Only a connection whose answer was read can be used again.
	_, _ = io.Copy(io.Discard, response.Body)
	retryAfter, _ := strconv.Atoi(response.Header.Get("Retry-After"))
	return response.StatusCode, time.Duration(retryAfter) * time.Second
}
