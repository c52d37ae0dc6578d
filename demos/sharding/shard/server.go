package shard

import (
	"context"
	"errors"
	"maps"
	"strconv"
	"sync"
)

// A Request reads a key, or writes it if it has a value.
type Request struct {
	Key   string
	Value *string `json:",omitempty"`
}

// A Reply has the value, unless it tells the client to ask elsewhere or later.
type Reply struct {
	Value    string `json:",omitempty"`
	MovedTo  string `json:",omitempty"`
	TryAgain bool   `json:",omitempty"`
}

// A Plan names the servers that should share the slots. The higher version wins.
type Plan struct {
	Version int
	Servers []string
}

// A Slot is what one server knows of a slot.
type Slot struct {
	Number   int
	Epoch    int // counts its moves, so that a late or repeated handover changes nothing
	Owner    string
	IsMoving bool // this server has given it up, but the owner may not have the data yet
	Data     map[string]string
}

// Config has the settings of a server.
type Config struct {
	Name string
	// Founders own the slots at first. They are the same for all servers, also for later ones.
	Founders []string
	// Send calls Receive on another server.
	Send func(ctx context.Context, server string, handover Handover) error
	// UnsafeServeWhileMoving shows a mistake: writes that come after the copy are lost.
	UnsafeServeWhileMoving bool
}

// A change is a line of the journal. Its fields are set as needed.
type change struct {
	Write *Request `json:",omitempty"`
	Slot  *Slot    `json:",omitempty"`
	Plan  *Plan    `json:",omitempty"`
}

// A Server keeps the keys of its slots. At most one server serves a slot at any time.
type Server struct {
	config Config

	mu      sync.Mutex
	journal *journal[change]
	slots   [Slots]Slot
	plan    Plan
	targets [Slots]string // who should own each slot under the plan
}

// Open recovers a server from its file.
func Open(path string, config Config) (s *Server, err error) {
	if config.Name == "" || len(config.Founders) == 0 || config.Send == nil {
		return nil, errors.New("a server needs a name, the founders, and a way to send")
	}
	s = &Server{config: config}
	s.apply(change{Plan: &Plan{Servers: config.Founders}})
	for number, owner := range s.targets {
		s.apply(change{Slot: &Slot{Number: number, Owner: owner}})
	}
	if s.journal, err = openJournal(path, s.apply); err != nil {
		return nil, err
	}
	return s, nil
}

// Close closes the file.
func (s *Server) Close() error { return s.journal.file.Close() }

// Do serves a request if this server owns the slot of its key. A missing key has the value "".
func (s *Server) Do(_ context.Context, request Request) (Reply, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	slot := &s.slots[SlotOf(request.Key)]
	if slot.IsMoving && !s.config.UnsafeServeWhileMoving {
		return Reply{TryAgain: true}, nil
	}
	if !slot.IsMoving && slot.Owner != s.config.Name {
		return Reply{MovedTo: slot.Owner}, nil
	}
	if request.Value != nil {
		if err := s.save(change{Write: &request}); err != nil {
			return Reply{}, err
		}
	}
	return Reply{Value: slot.Data[request.Key]}, nil
}

func (s *Server) save(c change) error {
	if err := s.journal.add(c); err != nil {
		return err
	}
	s.apply(c)
	return nil
}

func (s *Server) apply(c change) {
	if c.Write != nil {
		s.slots[SlotOf(c.Write.Key)].Data[c.Write.Key] = *c.Write.Value
	}
	if c.Slot != nil {
		slot := *c.Slot
		slot.Data = map[string]string{}
		maps.Copy(slot.Data, c.Slot.Data)
		s.slots[slot.Number] = slot
	}
	if c.Plan != nil {
		s.plan = *c.Plan
		ring := NewRing(s.plan.Servers)
		for number := range s.targets {
			s.targets[number] = ring.Owner(strconv.Itoa(number))
		}
	}
}
