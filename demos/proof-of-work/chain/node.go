package chain

import (
	"errors"
	"fmt"
	"slices"
	"sync"
)

// ErrUnknownParent means that the sender must send earlier blocks too.
var ErrUnknownParent = errors.New("the block's parent is unknown")

// A Node keeps all branches that it has seen, in memory. The best is the one with the most work.
type Node struct {
	name  string
	zeros int

	mu      sync.Mutex
	blocks  map[string]Block
	best    []Block   // is replaced and never changed, so callers may keep it
	pool    []Payment // those that wait for a block
	nonce   uint64
	changed chan struct{}
}

// NewNode needs a name of its own, and the zero bits with which all nodes demand a hash to begin.
func NewNode(name string, zeros int) (*Node, error) {
	if zeros < 1 || zeros > 64 {
		return nil, fmt.Errorf("the difficulty must be from 1 to 64 bits, and is %d", zeros)
	}
	if err := checkNames(name); err != nil {
		return nil, err
	}
	blocks := map[string]Block{}
	return &Node{name: name, zeros: zeros, blocks: blocks, changed: make(chan struct{})}, nil
}

// Best returns the best branch, which you must not change, and a channel that closes when it is
// no longer the best.
func (n *Node) Best() ([]Block, <-chan struct{}) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.best, n.changed
}

// Submit puts a payment into the pool, unless its coin is spent or about to be.
func (n *Node) Submit(payment Payment) error {
	if err := checkNames(payment.Coin, payment.To); err != nil {
		return err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	before := len(n.pool)
	n.pool = spendable(n.best, append(n.pool, payment))
	if len(n.pool) == before {
		return errors.New("the coin is spent")
	}
	return nil
}

// Mine tries so many nonces on top of the best branch, and reports whether it has found a block.
// Keep the number small enough that a miner soon notices the blocks of others.
func (n *Node) Mine(tries uint64) bool {
	n.mu.Lock()
	payments := slices.Clone(n.pool[:min(len(n.pool), maxPayments)])
	block := Block{Miner: n.name, Payments: payments, Nonce: n.nonce}
	if len(n.best) > 0 {
		block.Parent = n.best[len(n.best)-1].Hash()
	}
	n.nonce += tries
	n.mu.Unlock()

	for range tries {
		if block.hasWork(n.zeros) {
			return n.Add(block) == nil
		}
		block.Nonce++
	}
	return false
}

// Add checks a block from anyone, and changes to its branch if that now has the most work.
func (n *Node) Add(block Block) error {
	if err := block.validate(n.zeros); err != nil {
		return err
	}
	// The caller may reuse its slice.
	block.Payments = slices.Clone(block.Payments)
	n.mu.Lock()
	defer n.mu.Unlock()
	if _, isKnown := n.blocks[block.Parent]; !isKnown && block.Parent != "" {
		return ErrUnknownParent
	}
	// No amount of work makes up for a coin that is spent twice.
	branch := n.branchTo(block.Parent)
	if len(spendable(branch, block.Payments)) < len(block.Payments) {
		return errors.New("the block spends a coin twice")
	}
	n.blocks[block.Hash()] = block

	// All blocks have the same difficulty here, so the longer branch has more work. In a tie the
	// node stays with the branch that it saw first.
	if branch = append(branch, block); len(branch) > len(n.best) {
		// The payments of abandoned blocks wait again, unless the new branch has spent their coins.
		n.pool = spendable(branch, append(Payments(n.best), n.pool...))
		n.best = slices.Clip(branch)
		close(n.changed)
		n.changed = make(chan struct{})
	}
	return nil
}

func (n *Node) branchTo(hash string) (branch []Block) {
	for ; hash != ""; hash = n.blocks[hash].Parent {
		branch = append(branch, n.blocks[hash])
	}
	slices.Reverse(branch)
	return branch
}

// Payments lists the payments of a branch in their order.
func Payments(branch []Block) (payments []Payment) {
	for _, block := range branch {
		payments = append(payments, block.Payments...)
	}
	return payments
}

// spendable returns those of the candidates that a block after this branch may have.
func spendable(branch []Block, candidates []Payment) (payments []Payment) {
	isSpent := map[string]bool{}
	for _, payment := range Payments(branch) {
		isSpent[payment.Coin] = true
	}
	for _, payment := range candidates {
		if !isSpent[payment.Coin] {
			isSpent[payment.Coin] = true
			payments = append(payments, payment)
		}
	}
	return payments
}
