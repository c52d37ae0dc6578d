// Package shard divides keys among servers, and moves them while they are in use.
//
// A key stays in its slot for ever, and a ring says which server should have each slot. A Server
// hands over the slots that the ring gives to others, and a Client follows its redirects.
package shard

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"
)

// Slots limits the number of servers, and can never change. A slot moves in one message, so
// choose enough of them to keep each small.
const Slots = 32

// MaxSlotBytes limits the keys and values of a slot. A move is never undone, so a slot that Send
// could not carry would be unavailable for ever. JSON can make six bytes of each.
const MaxSlotBytes = 1 << 20

const pointsPerServer = 100

// SlotOf returns the slot of a key.
func SlotOf(key string) int { return int(hash(key) % Slots) }

// A Ring is a sorted list of points. It never changes, so goroutines can share it.
type Ring []point

type point struct {
	position uint64
	server   string
}

// NewRing gives each server many points, which evens out their shares.
func NewRing(servers []string) Ring {
	var ring Ring
	for _, server := range servers {
		for i := range pointsPerServer {
			ring = append(ring, point{hash(fmt.Sprintf("%s#%d", server, i)), server})
		}
	}
	slices.SortFunc(ring, func(a, b point) int { return cmp.Compare(a.position, b.position) })
	return ring
}

// Owner returns the server of the first point at or after the key. The ring must have a server.
func (r Ring) Owner(key string) string {
	next, _ := slices.BinarySearchFunc(r, hash(key), func(p point, position uint64) int {
		return cmp.Compare(p.position, position)
	})
	return r[next%len(r)].server
}

func hash(text string) uint64 {
	sum := sha256.Sum256([]byte(text))
	return binary.BigEndian.Uint64(sum[:])
}
