package retry

import "sync"

// A Budget bounds the retries of all calls together. It begins full.
type Budget struct {
	Percent int // how many retries a hundred calls earn; default: 10
	Burst   int // how many retries can be saved up; default: 10

	mu    sync.Mutex
	spent int // in hundredths of a token
}

const token = 100

func (b *Budget) deposit() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.spent = max(0, b.spent-positiveOr(b.Percent, 10))
}

func (b *Budget) withdraw() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	missing := (b.spent + token - 1) / token // in whole tokens, rounded up
	if missing >= positiveOr(b.Burst, 10) {
		return false
	}
	b.spent += token
	return true
}
