package swim

import (
	"net"
	"net/netip"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

type packet struct {
	from netip.AddrPort
	data []byte
}

// A network carries packets in memory, unless their link is cut.
type network struct {
	inboxes map[netip.AddrPort]chan packet
	cuts    sync.Map // of two ports
	members []*Member
}

type conn struct {
	*network
	self   netip.AddrPort
	closed chan struct{}
}

func (c conn) ReadFromUDPAddrPort(data []byte) (int, netip.AddrPort, error) {
	select {
	case p := <-c.inboxes[c.self]:
		// A socket for both IPv4 and IPv6 reports an IPv4 sender as ::ffff:127.0.0.1.
		from := netip.AddrPortFrom(netip.AddrFrom16(p.from.Addr().As16()), p.from.Port())
		return copy(data, p.data), from, nil
	case <-c.closed:
		return 0, netip.AddrPort{}, net.ErrClosed
	}
}

func (c conn) WriteToUDPAddrPort(data []byte, to netip.AddrPort) (int, error) {
	a, b := int(c.self.Port()), int(to.Port())
	if _, isCut := c.cuts.Load([2]int{min(a, b), max(a, b)}); !isCut {
		select {
		case c.inboxes[to] <- packet{c.self, data}:
		default:
		}
	}
	return len(data), nil
}

func (c conn) Close() error {
	close(c.closed)
	return nil
}

func address(number int) netip.AddrPort {
	return netip.AddrPortFrom(netip.MustParseAddr("127.0.0.1"), uint16(number))
}

// start runs the members 1 to 3, which all know each other when it returns.
func start(t *testing.T) *network {
	n := &network{inboxes: map[netip.AddrPort]chan packet{}}
	for number := 1; number <= 3; number++ {
		n.inboxes[address(number)] = make(chan packet, 100)
	}
	for number := 1; number <= 3; number++ {
		c := conn{n, address(number), make(chan struct{})}
		m, err := New(c, c.self, Config{time.Second, 5 * time.Second})
		if err != nil {
			t.Fatal(err)
		}
		n.members = append(n.members, m)
		go m.Run(t.Context())
		m.Join(address(1))
	}
	time.Sleep(10 * time.Second)
	return n
}

func (n *network) expect(t *testing.T, observer int, want Record) {
	t.Helper()
	if got := n.members[observer-1].Members()[want.Address.Port()-1]; got != want {
		t.Fatalf("member %d believes %v, want %v", observer, got, want)
	}
}

func TestHelpersGetRoundABrokenLink(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := start(t)
		n.cuts.Store([2]int{1, 3}, true)
		time.Sleep(20 * time.Second)
		n.expect(t, 1, Record{address(3), 0, Alive})
	})
}

func TestOnlyAJoinEndsALongPartition(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := start(t)
		n.cuts.Store([2]int{1, 3}, true)
		n.cuts.Store([2]int{2, 3}, true)
		time.Sleep(20 * time.Second)
		n.cuts.Clear()
		time.Sleep(10 * time.Second)
		n.expect(t, 1, Record{address(3), 0, Dead})
		n.members[2].Join(address(1))
		time.Sleep(20 * time.Second)
		n.expect(t, 1, Record{address(3), 1, Alive})
	})
}

func TestARefutationWinsInEitherOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := start(t)
		suspicion := message{Records: []Record{{address(3), 0, Suspect}}}
		for range 2 {
			n.members[0].handle(address(2), suspicion)
			time.Sleep(10 * time.Second)
			n.expect(t, 1, Record{address(3), 1, Alive})
		}
	})
}

func TestAMemberHasOneNameThatOthersCanReach(t *testing.T) {
	config := Config{time.Second, time.Second}
	m, err := New(nil, netip.MustParseAddrPort("[::ffff:127.0.0.1]:1"), config)
	if err != nil || m.Members()[0].Address != address(1) {
		t.Errorf("got %+v, %v", m, err)
	}
	for _, self := range []string{"127.0.0.1:0", "0.0.0.0:1", "[::ffff:0.0.0.0]:1"} {
		if _, err := New(nil, netip.MustParseAddrPort(self), config); err == nil {
			t.Errorf("%s was accepted", self)
		}
	}
}

func BenchmarkRumoursAmong1000(b *testing.B) {
	m, err := New(nil, address(1), Config{time.Second, time.Second})
	if err != nil {
		b.Fatal(err)
	}
	for number := range 1000 {
		m.hear(Record{Address: address(number)})
	}
	for b.Loop() {
		m.rumours()
	}
}
