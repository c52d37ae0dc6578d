package chain

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"time"
)

// A Peer passes the blocks, in their order, to another node's Add, and returns its first error.
type Peer func(ctx context.Context, blocks []Block) error

// Announce sends the last block of a branch. While the peer lacks the parent, it sends twice as
// many, and so finds where their branches part.
func Announce(ctx context.Context, branch []Block, peer Peer) error {
	for count := 1; ; count *= 2 {
		err := send(ctx, branch[max(0, len(branch)-count):], peer)
		if !errors.Is(err, ErrUnknownParent) || count >= len(branch) {
			return err
		}
	}
}

func send(ctx context.Context, blocks []Block, peer Peer) error {
	for batch := range slices.Chunk(blocks, maxBatch) {
		if err := peer(ctx, batch); err != nil {
			return err
		}
	}
	return nil
}

// Gossip announces each new best branch to one peer, until ctx ends.
func (n *Node) Gossip(ctx context.Context, peer Peer, retryAfter time.Duration) {
	for {
		branch, changed := n.Best()
		var again <-chan time.Time
		if err := Announce(ctx, branch, peer); err != nil && ctx.Err() == nil {
			slog.Warn("a peer has not taken the best branch", "err", err)
			again = time.After(retryAfter)
		}
		select {
		case <-ctx.Done():
			return
		case <-changed:
		case <-again:
		}
	}
}
