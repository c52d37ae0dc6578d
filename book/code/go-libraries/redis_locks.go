package libraries

import (
	"context"
	"errors"
	"time"

	"github.com/go-redsync/redsync/v4"
)

// RunPayout runs job under a lock, and cancels the job's context if the lock is lost.
//
// Redsync's lock expires after 8 s by default, and nothing extends it for you.
// So a second worker could start while a job of 20 s is still running.
func RunPayout(
	ctx context.Context, locks *redsync.Redsync, job func(context.Context) error,
) error {
	mutex := locks.NewMutex("payout")
	if err := mutex.TryLockContext(ctx); err != nil {
		return err
	}
	held, cancel := context.WithCancel(ctx)
	defer cancel()
	// The timer stops the job even while an extension hangs.
	expiry := time.AfterFunc(time.Until(mutex.Until()), cancel)
	done := make(chan error, 1)
	go func() { done <- job(held) }()
	// A cancelled job needs its lock until it has returned.
	ctx = context.WithoutCancel(ctx)
	for {
		select {
		case err := <-done:
			_, unlockErr := mutex.UnlockContext(ctx)
			return errors.Join(err, unlockErr)
		case <-time.After(2 * time.Second):
			if extended, err := mutex.ExtendContext(ctx); !extended {
				cancel()
				return errors.Join(redsync.ErrExtendFailed, err, <-done)
			}
			expiry.Reset(time.Until(mutex.Until()))
		}
	}
}
