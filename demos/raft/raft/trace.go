package raft

import (
	"fmt"
	"io"
	"strings"
)

// trace logs the line by which `faultlab store` follows a server, if that has changed. Each change
// is logged when it is on disk, and before another server can learn of it.
func (n *Node) trace() {
	if n.config.Trace == nil || n.err != nil {
		return
	}
	var terms []string
	for _, entry := range n.log.after(n.snapshot.Index, len(n.log)) {
		terms = append(terms, fmt.Sprint(entry.Term))
	}
	line := fmt.Sprintf("raft-status role=%s term=%d vote=%s commit=%d snapshot=%d log=%s\n",
		n.role, n.term, n.vote, n.commit, n.snapshot.Index, strings.Join(terms, ","))
	if line != n.traced {
		n.traced = line
		// A log that cannot be written is no reason to stop.
		_, _ = io.WriteString(n.config.Trace, line)
	}
}
