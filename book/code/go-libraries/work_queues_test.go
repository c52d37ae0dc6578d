package libraries

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
	"github.com/riverqueue/river/rivermigrate"
	"github.com/riverqueue/river/rivertype"
)

type poison struct{}

func (poison) Kind() string { return "poison" }

// afterTenFailures returns the state of a job whose tenth attempt has failed, its limit,
// and how many dead letters of last month are left.
func afterTenFailures(t *testing.T, configure func(*river.Workers) *river.Config) string {
	ctx := t.Context()
	address, db := newSchema(t)
	pool := must(pgxpool.New(ctx, address))
	defer pool.Close()
	driver := riverpgxv5.New(pool)
	must(must(rivermigrate.New(driver, nil)).Migrate(ctx, rivermigrate.DirectionUp, nil))
	workers := river.NewWorkers()
	river.AddWorker(workers, river.WorkFunc(func(context.Context, *river.Job[poison]) error {
		return errDown
	}))
	config := configure(workers)
	config.TestOnly = true // Cleans up at the start, without a random delay.
	client := must(river.NewClient(driver, config))
	insert := func(change string) int64 {
		id := must(client.Insert(ctx, poison{}, nil)).Job.ID
		must(db.Exec("UPDATE river_job SET "+change+" WHERE id = $1", id))
		return id
	}
	failing := insert("attempt = 9")
	insert("state = 'discarded', finalized_at = now() - interval '8 days'")
	insert("state = 'completed', finalized_at = now() - interval '8 days'")

	check(t, client.Start(ctx))
	defer client.Stop(ctx)
	eventually(t, "the job has failed, and old jobs are deleted", func() bool {
		return count(db, "river_job WHERE errors <> '{}'") == 1 &&
			count(db, "river_job WHERE state = 'completed'") == 0
	})
	job := must(client.JobGet(ctx, failing))
	return fmt.Sprintf("ended %t, limit %d, old dead letters %d", job.State == "discarded",
		job.MaxAttempts, count(db, "river_job WHERE finalized_at < now() - interval '7 days'"))
}

func TestAPoisonJobBecomesADeadLetterThatStays(t *testing.T) {
	t.Parallel()
	plain := func(workers *river.Workers) *river.Config {
		return &river.Config{Workers: workers, Queues: ShipmentsConfig(workers).Queues}
	}
	equal(t, "by default", afterTenFailures(t, plain), "ended false, limit 25, old dead letters 0")
	equal(t, "ours", afterTenFailures(t, ShipmentsConfig),
		"ended true, limit 10, old dead letters 1")
}

func TestHowLongRiverRetries(t *testing.T) {
	withFakeClock(t, func(t *testing.T) {
		hours := func(attempts int) (sum float64) {
			for failures := range attempts - 1 {
				job := &rivertype.JobRow{Errors: make([]rivertype.AttemptError, failures)}
				sum += time.Until(new(river.DefaultClientRetryPolicy).NextRetry(job)).Hours()
			}
			return sum
		}
		// Each delay has a jitter of 10 %.
		weeks, ours := hours(25)/24/7, hours(10)
		equal(t, "about three weeks", 2.5 < weeks && weeks < 3.5, true)
		equal(t, "about four hours", 3.5 < ours && ours < 5, true)
	})
}
