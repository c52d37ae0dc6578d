// Package swim tells each member of a cluster which others are alive, without a central server.
// Members ping each other over UDP, and attach what they have learnt to those messages.
package swim

import (
	"context"
	"errors"
	"math/rand/v2"
	"net/netip"
	"slices"
	"sync"
	"time"
)

// A Conn is a *net.UDPConn, or a fake one.
type Conn interface {
	ReadFromUDPAddrPort(packet []byte) (int, netip.AddrPort, error)
	WriteToUDPAddrPort(packet []byte, to netip.AddrPort) (int, error)
	Close() error
}

// Config has the timings of a member.
type Config struct {
	Period time.Duration // between two probes; a third of it must be enough for a round trip
	// SuspectFor must be longer than the longest pause of a healthy member, and a few periods.
	SuspectFor time.Duration
}

const (
	helpers   = 3
	syncEvery = 5 // periods
)

// A Member is one process of the cluster. It keeps nothing across a restart.
type Member struct {
	conn   Conn
	self   netip.AddrPort
	config Config
	acks   chan uint64 // has the numbers of answered probes

	mu   sync.Mutex
	list map[netip.AddrPort]*entry
}

// New returns a member that the others reach at the address self. It begins alone: see Join.
func New(conn Conn, self netip.AddrPort, config Config) (*Member, error) {
	self = unmap(self)
	if !self.IsValid() || self.Addr().IsUnspecified() || self.Port() == 0 {
		return nil, errors.New("a member needs an address at which the others can reach it")
	}
	if config.Period <= 0 || config.SuspectFor <= 0 {
		return nil, errors.New("the period and the time to suspect must be above zero")
	}
	m := &Member{conn: conn, self: self, config: config, acks: make(chan uint64, 16)}
	m.list = map[netip.AddrPort]*entry{self: {Record: Record{Address: self}}}
	return m, nil
}

// Join exchanges whole lists with the seeds, as far as its packets arrive. Call it regularly:
// members never contact the dead, so nothing else reunites the sides of a long partition.
func (m *Member) Join(seeds ...netip.AddrPort) {
	for _, seed := range seeds {
		if seed = unmap(seed); seed != m.self {
			m.send(seed, message{Kind: "sync", Records: m.Members()})
		}
	}
}

// Run probes and answers until ctx ends or the connection fails, and then closes that.
func (m *Member) Run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	var prober sync.WaitGroup
	defer prober.Wait()
	defer cancel()
	prober.Go(func() {
		m.probeAll(ctx)
		// Closing ends the wait for the next packet.
		_ = m.conn.Close()
	})
	err := m.receive()
	if ctx.Err() != nil {
		return nil
	}
	return err
}

// probeAll goes round the members in random orders, so that none is left out for long.
func (m *Member) probeAll(ctx context.Context) {
	var round []Record
	for step := 1; ctx.Err() == nil; step++ {
		period, cancel := context.WithTimeout(ctx, m.config.Period)
		m.mu.Lock()
		m.expire()
		m.mu.Unlock()
		if len(round) == 0 {
			round = m.others()
		}
		if len(round) > 0 {
			target := round[0].Address
			round = round[1:]
			if step%syncEvery == 0 {
				m.Join(target) // anti-entropy, for the rumours that have missed one of the two
			}
			m.probe(period, target)
		}
		<-period.Done()
		cancel()
	}
}

// probe pings the target, then asks helpers to, and suspects it if the period ends in silence.
func (m *Member) probe(period context.Context, target netip.AddrPort) {
	m.mu.Lock()
	known, isKnown := m.list[target]
	m.mu.Unlock()
	if !isKnown || known.State == Dead {
		return
	}
	ping := message{Kind: "ping", Number: rand.Uint64(), Prober: m.self, Target: target}
	m.send(target, ping)
	askHelpers := time.After(m.config.Period / 3)
	for {
		select {
		case number := <-m.acks:
			if number == ping.Number {
				return
			}
		case <-askHelpers:
			isTarget := func(r Record) bool { return r.Address == target }
			others := slices.DeleteFunc(m.others(), isTarget)
			for _, helper := range others[:min(helpers, len(others))] {
				m.send(helper.Address, ping)
			}
		case <-period.Done():
			m.mu.Lock()
			defer m.mu.Unlock()
			// The silence says nothing against an incarnation that has been announced meanwhile.
			m.hear(Record{target, known.Incarnation, Suspect})
			return
		}
	}
}

// others returns the other members that are not dead, in a random order.
func (m *Member) others() []Record {
	others := slices.DeleteFunc(m.Members(), func(r Record) bool {
		return r.Address == m.self || r.State == Dead
	})
	rand.Shuffle(len(others), func(i, j int) { others[i], others[j] = others[j], others[i] })
	return others
}
