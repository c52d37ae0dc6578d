package swim

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"net/netip"
)

// A message is a "ping" or its "ack", or a "sync" with a whole list, whose answer is a "list".
// A ping names both ends, so a helper passes it and its ack on without remembering anything.
type message struct {
	Kind    string
	Number  uint64         `json:",omitzero"`
	Prober  netip.AddrPort `json:",omitzero"`
	Target  netip.AddrPort `json:",omitzero"`
	Records []Record       `json:",omitzero"`
}

// unmap turns ::ffff:10.0.0.1 into 10.0.0.1. Resolvers, and sockets for both IPv4 and IPv6, report
// the first form, and a member must have one name.
func unmap(address netip.AddrPort) netip.AddrPort {
	return netip.AddrPortFrom(address.Addr().Unmap(), address.Port())
}

func (m *Member) send(to netip.AddrPort, msg message) {
	if msg.Kind == "ping" || msg.Kind == "ack" {
		m.mu.Lock()
		msg.Records = m.rumours()
		m.mu.Unlock()
	}
	packet, err := json.Marshal(msg)
	if err == nil {
		_, err = m.conn.WriteToUDPAddrPort(packet, to)
	}
	if err != nil {
		// To the protocol this is one more lost packet.
		slog.Debug("cannot send", "to", to, "err", err)
	}
}

func (m *Member) receive() error {
	packet := make([]byte, 64<<10)
	for {
		length, from, err := m.conn.ReadFromUDPAddrPort(packet)
		if err != nil {
			return fmt.Errorf("receive gossip: %w", err)
		}
		var msg message
		if json.Unmarshal(packet[:length], &msg) == nil {
			m.handle(unmap(from), msg)
		}
	}
}

func (m *Member) handle(from netip.AddrPort, msg message) {
	m.mu.Lock()
	for _, rumour := range msg.Records {
		if rumour.Address.IsValid() && rumour.State >= Alive && rumour.State <= Dead {
			m.hear(rumour)
		}
	}
	m.mu.Unlock()
	switch {
	case msg.Kind == "sync":
		m.send(from, message{Kind: "list", Records: m.Members()})
	case msg.Kind == "ping" && msg.Target == m.self:
		msg.Kind = "ack"
		m.send(from, msg)
	case msg.Kind == "ack" && msg.Prober == m.self:
		select {
		case m.acks <- msg.Number:
		default: // the buffer is full of acks for probes that have ended
		}
	// A helper passes on only what comes straight from one end, so no message can go in circles.
	case msg.Kind == "ping" && from == msg.Prober:
		m.send(msg.Target, msg)
	case msg.Kind == "ack" && from == msg.Target:
		m.send(msg.Prober, msg)
	}
}
