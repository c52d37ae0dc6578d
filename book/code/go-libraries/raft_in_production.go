package libraries

import (
	"context"
	"crypto/rand"
	"time"

	"go.etcd.io/raft/v3"
)

// ReadIndex returns the index that this server must have applied before it reads.
// states carries the ReadStates of each Ready, to one caller at a time.
//
// Keep the default ReadOnlySafe: with ReadOnlyLeaseBased, a leader that is cut off
// still answers. Raft drops a request without an error, so the wait needs a timeout.
func ReadIndex(
	ctx context.Context, node raft.Node, states <-chan raft.ReadState,
) (uint64, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	id := rand.Text()
	if err := node.ReadIndex(ctx, []byte(id)); err != nil {
		return 0, err
	}
	for {
		select {
		case state := <-states:
			// The late answer to an earlier request may have an outdated index.
			if string(state.RequestCtx) == id {
				return state.Index, nil
			}
		case <-ctx.Done():
			return 0, ctx.Err()
		}
	}
}
