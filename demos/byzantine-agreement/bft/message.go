package bft

import (
	"crypto/ed25519"
	"encoding/json"
	"fmt"
)

// MaxBlock is the most bytes in a block. Gossip repeats a batch until it arrives, so without a
// limit one huge vote of a liar would block the links between the honest validators for ever.
const MaxBlock = 16 << 10

// A Step is a part of a round, and the kind of the message that is sent in it.
type Step int

const (
	pause Step = iota // between a commit and the next height
	Propose
	Prevote
	Precommit
)

// A Message is a signed proposal or vote. Anyone may pass it on.
type Message struct {
	From   int    `json:"from"`
	Height int    `json:"height"`
	Round  int    `json:"round"`
	Step   Step   `json:"step"`
	Block  string `json:"block"` // "" is a vote for nil
	// PolkaRound is the earlier round in which a proposed block has had a polka, or 0.
	PolkaRound int    `json:"polkaRound,omitempty"`
	Signature  []byte `json:"signature"`
}

// encoded has the block as bytes. In a string JSON would replace those that are not UTF-8, and so
// break the signature.
type encoded struct {
	fields
	Block []byte `json:"block"`
}

// fields is a Message without its methods, which would otherwise call themselves.
type fields Message

func (m Message) MarshalJSON() ([]byte, error) {
	return json.Marshal(encoded{fields(m), []byte(m.Block)})
}

func (m *Message) UnmarshalJSON(data []byte) error {
	var e encoded
	err := json.Unmarshal(data, &e)
	*m = Message(e.fields)
	m.Block = string(e.Block)
	return err
}

// signed covers every field, so that a vote cannot be reused for another ledger, step or round.
func (m Message) signed(ledger string) []byte {
	return fmt.Appendf(nil, "bft %q %d %d %d %d %d %q",
		ledger, m.From, m.Height, m.Round, m.Step, m.PolkaRound, m.Block)
}

func (m Message) isSignedFor(ledger string, validators []ed25519.PublicKey) bool {
	return 0 <= m.From && m.From < len(validators) &&
		ed25519.Verify(validators[m.From], m.signed(ledger), m.Signature)
}

// signers counts validators and not messages, since a liar can send as many as it likes.
func signers(messages []Message, matches func(Message) bool) int {
	distinct := map[int]bool{}
	for _, m := range messages {
		if matches(m) {
			distinct[m.From] = true
		}
	}
	return len(distinct)
}
