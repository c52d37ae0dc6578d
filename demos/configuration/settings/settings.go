// Package settings keeps an instance's settings current. It adopts each newer revision whole if
// that is valid, and keeps the last one that has worked in a file, so that the instance can start
// while the configuration centre is down.
package settings

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

const (
	maxPause = 400 * time.Millisecond // after an error
	minPoll  = 100 * time.Millisecond // the shortest time between two polls without news
)

// A Revision is one state of all settings. A rollback is a new revision with the old values.
type Revision[T any] struct {
	Number int64 `json:"number"`
	Values T     `json:"values"`
}

// A Document is a revision whose values have not been decoded yet.
type Document = Revision[json.RawMessage]

// Values are your settings, as a struct that can be decoded from JSON.
type Values interface{ Validate() error }

// A Client follows the centre. Current is safe for concurrent use. Call Load and Poll only before
// Run, which calls Poll and Checkpoint itself.
type Client[T Values] struct {
	// Fetch waits a while for a revision above `after`, and returns the centre's latest. It needs
	// a timeout, since a dead connection looks like a time without changes.
	Fetch func(ctx context.Context, after int64) (Document, error)
	// Works reports whether the instance has done real work with this revision.
	Works func(number int64) bool
	// File is where the last good revision is kept. Without one, nothing is kept.
	File string

	current atomic.Pointer[adopted[T]]
	seen    int64 // the highest revision that was offered, valid or not
	onTrial int64 // the revision that was current at the last checkpoint
	saved   int64
}

type adopted[T any] struct {
	Revision[T]
	// The file gets the centre's text, since the next version of the program may know more fields.
	document Document
}

// Current returns the settings, or nil if there are none yet. Call it once for each request,
// since a change can fall between two calls, and do not change the result.
func (c *Client[T]) Current() *Revision[T] {
	if current := c.current.Load(); current != nil {
		return &current.Revision
	}
	return nil
}

// Load adopts the revision in the file, if there is one.
func (c *Client[T]) Load() error {
	if c.File == "" {
		return nil
	}
	var document Document
	if err := readFile(c.File, &document); err != nil {
		return err
	}
	return c.adopt(document)
}

// Poll asks the centre once. Each request carries our number, so the next one makes up for a
// notification that was lost.
func (c *Client[T]) Poll(ctx context.Context) error {
	document, err := c.Fetch(ctx, c.seen)
	if err != nil {
		return fmt.Errorf("fetch the settings: %w", err)
	}
	return c.adopt(document)
}

func (c *Client[T]) adopt(document Document) error {
	// A server that lags must not undo a repair.
	if document.Number <= c.seen {
		return nil
	}
	// An invalid revision counts as seen, or the centre would offer it again at once, for ever.
	c.seen = document.Number
	values, err := decode[T](document.Values)
	if err == nil {
		err = values.Validate()
	}
	if err != nil {
		return fmt.Errorf("refuse revision %d: %w", document.Number, err)
	}
	document.Values = slices.Clone(document.Values)
	c.current.Store(&adopted[T]{Revision[T]{document.Number, values}, document})
	return nil
}

func decode[T any](text []byte) (values T, err error) {
	// Unmarshal accepts null, which would set each setting to zero.
	if string(bytes.TrimSpace(text)) == "null" {
		return values, errors.New("it has no values")
	}
	err = json.Unmarshal(text, &values)
	return values, err
}

// Checkpoint saves the current revision if it works, and was current at the last checkpoint too.
// If each revision were saved at once, a restart would load a harmful one again.
func (c *Client[T]) Checkpoint() error {
	current := c.current.Load()
	if current == nil || current.Number == c.saved || c.File == "" {
		return nil
	}
	if current.Number != c.onTrial || !c.Works(current.Number) {
		c.onTrial = current.Number
		return nil
	}
	if err := writeFile(c.File, current.document); err != nil {
		return fmt.Errorf("save revision %d: %w", current.Number, err)
	}
	c.saved = current.Number
	return nil
}

// Run follows the centre until ctx ends. A revision must last for `trial` before it is saved.
func (c *Client[T]) Run(ctx context.Context, trial time.Duration) error {
	if c.Fetch == nil || c.Works == nil || trial <= 0 {
		return errors.New("the client needs Fetch, Works and a time of trial")
	}
	var checkpoints sync.WaitGroup
	defer checkpoints.Wait()
	checkpoints.Go(func() {
		for sleep(ctx, trial) {
			if err := c.Checkpoint(); err != nil {
				slog.Warn("the file keeps an older revision", "err", err)
			}
		}
	})
	for ctx.Err() == nil {
		seen := c.seen
		begun := time.Now()
		if err := c.Poll(ctx); err != nil && ctx.Err() == nil {
			slog.Warn("the settings stay as they are", "err", err)
			// The pause is random, so that not all instances return to the centre together.
			sleep(ctx, rand.N(maxPause))
		} else if c.seen == seen {
			// A centre that does not hold the request would otherwise be asked without a break.
			sleep(ctx, minPoll-time.Since(begun))
		}
	}
	return nil
}

func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}
