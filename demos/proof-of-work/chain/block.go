// Package chain orders payments by proof of work: a Node mines blocks and follows the branch with
// the most work, and a Wallet follows a Node through its reorganisations.
package chain

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"math/bits"
)

// A Payment spends a coin. A branch can spend each coin once.
type Payment struct {
	Coin string `json:"coin"`
	To   string `json:"to"`
}

// A Block is a page of payments. The first block of a chain has the parent "".
type Block struct {
	Parent   string    `json:"parent"`
	Miner    string    `json:"miner"` // also keeps two miners from trying the same hashes
	Payments []Payment `json:"payments,omitempty"`
	Nonce    uint64    `json:"nonce"`
}

// Hash names the block. It covers the parent's hash, and so the whole branch before it.
func (b Block) Hash() string {
	sum := b.sum()
	return hex.EncodeToString(sum[:])
}

func (b Block) sum() [sha256.Size]byte {
	return sha256.Sum256(fmt.Appendf(nil, "%q %q %q %d", b.Parent, b.Miner, b.Payments, b.Nonce))
}

// hasWork reports whether the hash begins with so many zero bits. That takes one hash to check,
// and on average 2 to the power of zeros to find.
func (b Block) hasWork(zeros int) bool {
	sum := b.sum()
	return bits.LeadingZeros64(binary.BigEndian.Uint64(sum[:])) >= zeros
}
