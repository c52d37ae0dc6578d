// Package chain orders payments by proof of work: a Node mines blocks and follows the branch with
// the most work, and a Wallet follows a Node through its reorganisations.
package chain

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"math/bits"
	"unicode/utf8"
)

// These limits keep a message below 8 MiB of JSON. A miner with a block that no message can carry
// would be cut off from its peers.
const (
	maxName     = 100 // bytes in the name of a coin, an owner or a miner
	maxPayments = 100 // in a block
	maxBatch    = 50  // blocks in a message
)

// checkNames also refuses what is not UTF-8, since JSON would change it, and so the block's hash.
func checkNames(names ...string) error {
	for _, name := range names {
		if name == "" || len(name) > maxName || !utf8.ValidString(name) {
			return fmt.Errorf("the name %.20q is not 1 to %d bytes of UTF-8", name, maxName)
		}
	}
	return nil
}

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

// validate checks all that does not depend on the block's branch.
func (b Block) validate(zeros int) error {
	if len(b.Payments) > maxPayments {
		return fmt.Errorf("the block has more than %d payments", maxPayments)
	}
	if !b.hasWork(zeros) {
		return errors.New("the block has no proof of work")
	}
	names := []string{b.Miner}
	for _, payment := range b.Payments {
		names = append(names, payment.Coin, payment.To)
	}
	return checkNames(names...)
}

// hasWork reports whether the hash begins with so many zero bits. That takes one hash to check,
// and on average 2 to the power of zeros to find.
func (b Block) hasWork(zeros int) bool {
	sum := b.sum()
	return bits.LeadingZeros64(binary.BigEndian.Uint64(sum[:])) >= zeros
}
