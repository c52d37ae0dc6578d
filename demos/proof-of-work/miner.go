package main

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"strings"
	"sync"
	"time"

	"demos/kit"
	"demos/proof-of-work/chain"
)

const merchant = "merchant"

type miner struct {
	node   *chain.Node
	wallet *chain.Wallet
}

// A view is what one miner believes.
type view struct {
	Payments []chain.Payment `json:"payments"` // those in its best branch
	Wallet   []string        `json:"wallet"`   // the merchant's coins with one confirmation
}

func newMiner(name string) (miner, error) {
	node, err := chain.NewNode(name, *zeros)
	return miner{node, &chain.Wallet{Owner: merchant, UnsafeByHeight: *byHeight}}, err
}

func runMiner(ctx context.Context) error {
	name := cmp.Or(*self, *listen)
	m, err := newMiner(name)
	if err != nil {
		return err
	}
	var tasks sync.WaitGroup
	defer tasks.Wait()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	for other := range strings.SplitSeq(*miners, ",") {
		if other != name {
			tasks.Go(func() { m.node.Gossip(ctx, peerAt("http://"+other), 200*time.Millisecond) })
		}
	}
	tasks.Go(func() { m.work(ctx) })
	return kit.Serve(ctx, *listen, m.routes())
}

// work mines at the pace of a ticker, where a real miner hashes as fast as it can. That spares your
// CPU, and under Faultlab, where computing takes no time, it is what makes a block take time.
func (m miner) work(ctx context.Context) {
	ticker := time.NewTicker(*tick)
	defer ticker.Stop()
	for {
		best, changed := m.node.Best()
		m.wallet.Scan(best)
		select {
		case <-ctx.Done():
			return
		case <-changed:
		case <-ticker.C:
			m.node.Mine(*tries)
		}
	}
}

func (m miner) routes() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("POST /payments", kit.Handler(func(r *http.Request) (any, error) {
		payment, err := kit.Body[chain.Payment](r)
		if err == nil && !m.node.Submit(payment) {
			err = kit.Status(http.StatusConflict, "the coin is spent")
		}
		return "waiting for a block", err
	}))
	mux.Handle("POST /blocks", kit.Handler(func(r *http.Request) (any, error) {
		blocks, err := kit.Body[[]chain.Block](r)
		if err != nil {
			return nil, err
		}
		for _, block := range blocks {
			if err := m.node.Add(block); errors.Is(err, chain.ErrUnknownParent) {
				return nil, kit.Status(http.StatusConflict, "%v", err)
			} else if err != nil {
				return nil, kit.Status(http.StatusBadRequest, "%v", err)
			}
		}
		return "added", nil
	}))
	mux.Handle("GET /view", kit.Handler(func(*http.Request) (any, error) {
		best, _ := m.node.Best()
		return view{chain.Payments(best), m.wallet.Coins(1)}, nil
	}))
	return mux
}

func peerAt(url string) chain.Peer {
	return func(ctx context.Context, blocks []chain.Block) error {
		err := kit.Client{Timeout: *timeout}.Call(ctx, "POST", url+"/blocks", blocks, nil)
		if kit.Code(err) == http.StatusConflict {
			return chain.ErrUnknownParent
		}
		return err
	}
}
