package libraries

import (
	"time"

	"github.com/riverqueue/river"
)

// ShipmentsConfig is for river.NewClient, a queue in PostgreSQL.
//
// By default River tries a job 25 times in about three weeks, and then discards it.
// Discarded jobs are its dead letters, and by default it deletes them after 7 days.
func ShipmentsConfig(workers *river.Workers) *river.Config {
	return &river.Config{
		Workers:     workers,
		Queues:      map[string]river.QueueConfig{river.QueueDefault: {MaxWorkers: 3}},
		JobTimeout:  10 * time.Second,
		MaxAttempts: 10, // About four hours. It is stored with a job at its insertion.

		DiscardedJobRetentionPeriod: -1, // Until a person has looked at them.
	}
}
