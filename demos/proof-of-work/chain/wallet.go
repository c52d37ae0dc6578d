package chain

import "sync"

// A Wallet tracks the coins that were paid to one owner.
type Wallet struct {
	Owner string
	// UnsafeByHeight is a mistake: the wallet takes a height that it has read for final.
	UnsafeByHeight bool

	mu      sync.Mutex
	scanned []scannedBlock
}

type scannedBlock struct {
	hash  string // After a reorganisation, another block has the same height.
	coins []string
}

// Scan first forgets the blocks that are no longer in the best branch, and then reads the new ones.
func (w *Wallet) Scan(best []Block) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for len(w.scanned) > 0 && !w.UnsafeByHeight {
		last := len(w.scanned) - 1
		if last < len(best) && best[last].Hash() == w.scanned[last].hash {
			break // A hash covers its parent's, so all earlier blocks match too.
		}
		w.scanned = w.scanned[:last]
	}
	for height := len(w.scanned); height < len(best); height++ {
		block := scannedBlock{hash: best[height].Hash()}
		for _, payment := range best[height].Payments {
			if payment.To == w.Owner {
				block.coins = append(block.coins, payment.Coin)
			}
		}
		w.scanned = append(w.scanned, block)
	}
}

// Coins returns the owner's coins that have at least so many confirmations. None of them is final.
func (w *Wallet) Coins(confirmations int) []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	coins := []string{}
	for height, block := range w.scanned {
		if len(w.scanned)-height >= confirmations {
			coins = append(coins, block.coins...)
		}
	}
	return coins
}
