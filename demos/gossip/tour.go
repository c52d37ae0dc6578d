package main

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"demos/gossip/swim"
	"demos/kit"
)

// tour cuts one of three members off until it is declared dead, and then lets it return. Each step
// waits for its result, so a busy machine only makes it slower.
func tour(ctx context.Context) error {
	*period = 20 * time.Millisecond
	var running sync.WaitGroup
	defer running.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	var all []*swim.Member
	var addresses []netip.AddrPort
	var isCut [3]atomic.Bool
	for i := range isCut {
		conn, self, err := listenUDP("127.0.0.1:0")
		if err != nil {
			return err
		}
		config := swim.Config{Period: *period, SuspectFor: *period * 5}
		member, err := swim.New(cable{conn, &isCut[i]}, self, config)
		if err != nil {
			return err
		}
		all = append(all, member)
		addresses = append(addresses, self)
		seed := addresses[:1]
		running.Go(func() { member.Run(ctx) })
		running.Go(func() { join(ctx, member, seed) })
	}
	// await prints what one member believes of another, once it is the expected state.
	await := func(observer, subject int, expected swim.State) {
		var state string
		// With the mistake the state never comes, so the wait is then short.
		for tries := 0; state != expected.String() && (!*joinOnce || tries < 25); tries++ {
			if !kit.Sleep(ctx, *period) {
				return
			}
			state = states(all[observer-1])[addresses[subject-1]]
		}
		fmt.Printf("  n%d believes that n%d is %s\n", observer, subject, state)
	}

	fmt.Println("n2 and n3 know only the address of n1, and hear of each other through it.")
	await(2, 3, swim.Alive)
	await(3, 2, swim.Alive)
	fmt.Println("n3 is cut off. Neither pings nor helpers get an answer.")
	isCut[2].Store(true)
	await(1, 3, swim.Dead)
	await(2, 3, swim.Dead)
	await(3, 1, swim.Dead)
	await(3, 2, swim.Dead)
	fmt.Println("The network heals. If n3 asks its seed, it hears of its death and refutes it.")
	isCut[2].Store(false)
	await(2, 3, swim.Alive)
	await(3, 2, swim.Alive)
	return ctx.Err()
}

// A cable loses the packets in both directions while it is cut.
type cable struct {
	*net.UDPConn
	isCut *atomic.Bool
}

func (c cable) WriteToUDPAddrPort(packet []byte, to netip.AddrPort) (int, error) {
	if c.isCut.Load() {
		return len(packet), nil
	}
	return c.UDPConn.WriteToUDPAddrPort(packet, to)
}

func (c cable) ReadFromUDPAddrPort(packet []byte) (int, netip.AddrPort, error) {
	for {
		length, from, err := c.UDPConn.ReadFromUDPAddrPort(packet)
		if err != nil || !c.isCut.Load() {
			return length, from, err
		}
	}
}
