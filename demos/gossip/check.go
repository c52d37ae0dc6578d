package main

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"demos/gossip/swim"
	"demos/kit"
)

// visit is a member for a moment, and then falls silent as in a crash. After that it watches.
func visit(ctx context.Context) error {
	all, err := resolve(*members)
	if err != nil {
		return err
	}
	conn, self, err := listenUDP(*listen)
	if err != nil {
		return err
	}
	visitor, err := swim.New(conn, self, swim.Config{Period: time.Second, SuspectFor: time.Second})
	if err != nil {
		return err
	}
	visitor.Join(all[0])
	moment, cancel := context.WithTimeout(ctx, 300*time.Millisecond)
	defer cancel()
	if err := visitor.Run(moment); err != nil {
		return err
	}
	for i := 0; kit.Sleep(ctx, 400*time.Millisecond); i++ {
		list, _ := ask(ctx, all[i%len(all)])
		kit.Sometimes("the-visitor-is-declared-dead", list[self] == "dead")
		isDead := func(member netip.AddrPort) bool { return list[member] == "dead" }
		kit.Sometimes("a-member-is-declared-dead", slices.ContainsFunc(all, isDead))
	}
	return nil
}

// audit demands that each member believes exactly the running members to be alive.
func audit(ctx context.Context) error {
	all, err := resolve(*members)
	if err != nil {
		return err
	}
	for _, observer := range all {
		list, err := ask(ctx, observer)
		if err != nil {
			return fmt.Errorf("ask %s: %w", observer, err)
		}
		for _, member := range all {
			kit.Always("running-members-are-alive", list[member] == "alive",
				"%s believes that %s is %q", observer, member, list[member])
			delete(list, member)
		}
		for stranger, state := range list {
			kit.Always("a-silent-member-is-dead", state == "dead",
				"%s believes that %s is %q", observer, stranger, state)
		}
	}
	return nil
}

func ask(ctx context.Context, member netip.AddrPort) (list map[netip.AddrPort]string, err error) {
	client := kit.Client{Timeout: 300 * time.Millisecond}
	err = client.Call(ctx, "GET", fmt.Sprintf("http://%s/members", member), nil, &list)
	return list, err
}
