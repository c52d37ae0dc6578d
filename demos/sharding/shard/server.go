package shard

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"unicode/utf8"
)

// ErrRefused means that the request had no effect, and that a retry cannot help.
var ErrRefused = errors.New("refused")

// A Request reads a key, or writes it if it has a value.
type Request struct {
	Key   string
	Value *string `json:",omitempty"`
	// A server with other founders refuses the request. A Client sets them.
	Founders []string `json:",omitempty"`
}

// validate refuses bytes that JSON would replace, in a message or in the journal.
func (r Request) validate() error {
	if !utf8.ValidString(r.Key) || r.Value != nil && !utf8.ValidString(*r.Value) {
		return fmt.Errorf("%w: keys and values must be UTF-8", ErrRefused)
	}
	return nil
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

// validate refuses an empty name, since a redirect to it would look like a success.
func (p Plan) validate() error {
	isBad := func(name string) bool { return name == "" || !utf8.ValidString(name) }
	if len(p.Servers) == 0 || slices.ContainsFunc(p.Servers, isBad) {
		return fmt.Errorf("%w: %q is no list of servers' names", ErrRefused, p.Servers)
	}
	return nil
}

// A Slot is what one server knows of a slot.
type Slot struct {
	Number   int
	Epoch    int // counts its moves, so that a late or repeated handover changes nothing
	Owner    string
	IsMoving bool // this server has given it up, but the owner may not have the data yet
	Data     map[string]string

	size int // of Data, as entrySize counts it
}

// entrySize counts one more byte for the punctuation, so that JSON needs at most six for each.
func entrySize(key, value string) int { return len(key) + len(value) + 1 }

func (s Slot) sizeAfter(write Request) int {
	size := s.size + entrySize(write.Key, *write.Value)
	if old, exists := s.Data[write.Key]; exists {
		size -= entrySize(write.Key, old)
	}
	return size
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
	Write  *Request `json:",omitempty"`
	Slot   *Slot    `json:",omitempty"`
	Plan   *Plan    `json:",omitempty"`
	Origin string   `json:",omitempty"`
}

// A Server keeps the keys of its slots. At most one server serves a slot at any time.
type Server struct {
	config Config

	mu      sync.Mutex
	journal *journal[change]
	origin  string // the name, the founders and the slots with which the journal was begun
	slots   [Slots]Slot
	plan    Plan
	targets [Slots]string // who should own each slot under the plan
}

// Open recovers a server from its file.
func Open(path string, config Config) (s *Server, err error) {
	if config.Name == "" || config.Send == nil {
		return nil, errors.New("a server needs a name, and a way to send")
	}
	founders := Plan{Servers: slices.Sorted(slices.Values(config.Founders))}
	if err := founders.validate(); err != nil {
		return nil, fmt.Errorf("the founders: %w", err)
	}
	config.Founders = founders.Servers
	s = &Server{config: config}
	s.apply(change{Plan: &founders})
	for number, owner := range s.targets {
		s.apply(change{Slot: &Slot{Number: number, Owner: owner}})
	}
	if s.journal, err = openJournal(path, s.apply); err != nil {
		return nil, err
	}
	// If any of these changed, keys would get other owners without their data.
	origin := fmt.Sprintf("%q with the founders %q and %d slots",
		config.Name, config.Founders, Slots)
	if s.origin == "" {
		err = s.save(change{Origin: origin})
	} else if s.origin != origin {
		err = fmt.Errorf("%s belongs to %s", path, s.origin)
	}
	if err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

// Close waits for a write that has begun, and frees the file.
func (s *Server) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.journal.file.Close()
}

// Do serves a request if this server owns the slot of its key. A missing key has the value "".
func (s *Server) Do(_ context.Context, request Request) (Reply, error) {
	if err := request.validate(); err != nil {
		return Reply{}, err
	}
	if err := s.checkFounders(request.Founders); err != nil {
		return Reply{}, err
	}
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
		if slot.sizeAfter(request) > MaxSlotBytes {
			return Reply{}, fmt.Errorf("%w: slot %d is full", ErrRefused, slot.Number)
		}
		write := Request{Key: request.Key, Value: request.Value}
		if err := s.save(change{Write: &write}); err != nil {
			return Reply{}, err
		}
	}
	return Reply{Value: slot.Data[request.Key]}, nil
}

// checkFounders finds a server that was installed with a wrong list. It takes the slots of others
// for its own, so that two servers would have different values for one key.
func (s *Server) checkFounders(theirs []string) error {
	if ours := s.config.Founders; !slices.Equal(ours, slices.Sorted(slices.Values(theirs))) {
		return fmt.Errorf("%w: the founders here are %q, and not %q", ErrRefused, ours, theirs)
	}
	return nil
}

func (s *Server) save(c change) error {
	if err := s.journal.add(c); err != nil {
		return err
	}
	s.apply(c)
	return nil
}

func (s *Server) apply(c change) {
	if c.Origin != "" {
		s.origin = c.Origin
	}
	if c.Write != nil {
		slot := &s.slots[SlotOf(c.Write.Key)]
		slot.size = slot.sizeAfter(*c.Write)
		slot.Data[c.Write.Key] = *c.Write.Value
	}
	if c.Slot != nil {
		slot := *c.Slot
		slot.Data = map[string]string{}
		slot.size = 0
		for key, value := range c.Slot.Data {
			slot.Data[key] = value
			slot.size += entrySize(key, value)
		}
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
