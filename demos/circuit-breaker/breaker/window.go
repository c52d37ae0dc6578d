package breaker

// A window is a ring with the outcomes of the last calls.
type window struct {
	isBad []bool
	next  int // the oldest entry, which the next call replaces
	bad   int
}

func (w *window) add(isBad bool, size int) {
	if w.isBad == nil {
		w.isBad = make([]bool, size)
	}
	if w.isBad[w.next] {
		w.bad--
	}
	if isBad {
		w.bad++
	}
	w.isBad[w.next] = isBad
	w.next = (w.next + 1) % len(w.isBad)
}

func (w *window) isHalfBad() bool {
	return 2*w.bad >= len(w.isBad)
}
