package crdt

import (
	"maps"
	"net/url"
	"slices"
)

// Dots name additions: for each replica, the number of one of its additions.
type Dots map[string]int

// A Set is an observed-remove set. An addition wins over a removal that did not know of it.
type Set struct {
	Present map[string]Dots // for each item's key, the additions that keep it in the set
	Seen    Dots            // for each replica, all its additions up to this one are known
}

// keyOf escapes an item. JSON would replace bytes that are not UTF-8, so the replicas would have
// one addition under two names, and each would take it for removed.
func keyOf(item string) string { return url.QueryEscape(item) }

// Add puts the item in under a new dot, which replaces those that it had.
func (s Set) Add(id, item string) Set {
	next := s.Remove(item)
	next.Seen[id]++
	next.Present[keyOf(item)] = Dots{id: next.Seen[id]}
	return next
}

// Remove takes the item out. Its dots stay among the seen ones, which needs no further space.
func (s Set) Remove(item string) Set {
	next := Set{map[string]Dots{}, Dots{}}
	maps.Copy(next.Present, s.Present)
	maps.Copy(next.Seen, s.Seen)
	delete(next.Present, keyOf(item))
	return next
}

// Merge keeps each addition unless one side has seen it and no longer has it.
func (s Set) Merge(other Set) Set {
	merged := Set{map[string]Dots{}, Dots{}}
	merged.take(s, other)
	merged.take(other, s)
	return merged
}

func (s Set) take(from, other Set) {
	for key, dots := range from.Present {
		for id, number := range dots {
			if number <= other.Seen[id] && other.Present[key][id] != number {
				continue // the other side has removed or replaced it
			}
			if s.Present[key] == nil {
				s.Present[key] = Dots{}
			}
			s.Present[key][id] = number
		}
	}
	for id, number := range from.Seen {
		s.Seen[id] = max(s.Seen[id], number)
	}
}

// Items returns the items in their alphabetical order.
func (s Set) Items() []string {
	var items []string
	for key := range s.Present {
		item, _ := url.QueryUnescape(key) // It cannot fail for what keyOf has made.
		items = append(items, item)
	}
	slices.Sort(items)
	return items
}
