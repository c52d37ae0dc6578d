package swim

import (
	"maps"
	"math"
	"net/netip"
	"slices"
	"time"
)

// A State is what a member is believed to be. At equal incarnations, the later one wins.
type State int

const (
	Alive State = iota
	Suspect
	Dead
)

func (s State) String() string {
	return map[State]string{Alive: "alive", Suspect: "suspect", Dead: "dead"}[s]
}

// A Record is a rumour about a member, or the greatest that has been heard.
type Record struct {
	Address     netip.AddrPort
	Incarnation uint64 // only the member itself raises it
	State       State
}

func (r Record) beats(other Record) bool {
	if r.Incarnation != other.Incarnation {
		return r.Incarnation > other.Incarnation
	}
	return r.State > other.State
}

type entry struct {
	Record
	since time.Time
	told  int // in how many messages it has been passed on
}

const (
	maxRumours = 10 // in one message, which then fits into one packet
	// keepDead is how long a record guards against a late "alive" for a dead member.
	keepDead = time.Hour
)

// hear merges a rumour into the list. Order and repetition do not matter.
func (m *Member) hear(rumour Record) {
	known, isKnown := m.list[rumour.Address]
	if isKnown && !rumour.beats(known.Record) {
		return
	}
	// Otherwise two members would remind each other for ever of a record that each has deleted.
	if !isKnown && rumour.State == Dead {
		return
	}
	if rumour.Address == m.self {
		// Refute it. This is also how a restarted member gets past its old incarnation.
		rumour = Record{m.self, rumour.Incarnation + 1, Alive}
	}
	m.list[rumour.Address] = &entry{Record: rumour, since: time.Now()}
}

// expire declares the suspects dead that have not objected in time.
func (m *Member) expire() {
	for address, e := range m.list {
		switch age := time.Since(e.since); {
		case e.State == Suspect && age >= m.config.SuspectFor:
			m.hear(Record{address, e.Incarnation, Dead})
		case e.State == Dead && age >= keepDead:
			delete(m.list, address)
		}
	}
}

// rumours picks the freshest news for one message. Each is told about 3 log n times.
func (m *Member) rumours() (news []Record) {
	limit := 3 * int(math.Ceil(math.Log2(float64(len(m.list)+1))))
	byFreshness := func(a, b *entry) int { return a.told - b.told }
	for _, e := range slices.SortedFunc(maps.Values(m.list), byFreshness) {
		if e.told >= limit || len(news) == maxRumours {
			break
		}
		e.told++
		news = append(news, e.Record)
	}
	return news
}

// Members returns what this member believes of all members and itself, ordered by address.
func (m *Member) Members() []Record {
	m.mu.Lock()
	defer m.mu.Unlock()
	var records []Record
	for _, address := range slices.SortedFunc(maps.Keys(m.list), netip.AddrPort.Compare) {
		records = append(records, m.list[address].Record)
	}
	return records
}
