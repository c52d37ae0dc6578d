package main

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"strings"

	"demos/gossip/swim"
	"demos/kit"
)

// joinEvery is the number of periods between two calls of the seeds.
const joinEvery = 3

func runMember(ctx context.Context) error {
	addresses, err := resolve(*seeds)
	if err != nil {
		return err
	}
	conn, self, err := listenUDP(*listen)
	if err != nil {
		return err
	}
	defer conn.Close()
	member, err := swim.New(conn, self, swim.Config{Period: *period, SuspectFor: *suspectFor})
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go join(ctx, member, addresses)
	stopped := make(chan error, 1)
	go func() {
		stopped <- member.Run(ctx)
		cancel()
	}()

	mux := http.NewServeMux()
	mux.Handle("GET /members", kit.Handler(func(*http.Request) (any, error) {
		return states(member), nil
	}))
	if err := kit.Serve(ctx, self.String(), mux); err != nil {
		return err
	}
	return <-stopped
}

func join(ctx context.Context, member *swim.Member, seeds []netip.AddrPort) {
	for {
		member.Join(seeds...)
		if !kit.Sleep(ctx, *period*joinEvery) {
			return
		}
		if *joinOnce && len(member.Members()) > 1 {
			// The mistake: when two sides have declared each other dead, nobody asks across again.
			return
		}
	}
}

func states(member *swim.Member) map[netip.AddrPort]string {
	states := map[netip.AddrPort]string{}
	for _, record := range member.Members() {
		states[record.Address] = record.State.String()
	}
	return states
}

func listenUDP(address string) (*net.UDPConn, netip.AddrPort, error) {
	conn, err := net.ListenPacket("udp4", address)
	if err != nil {
		err = fmt.Errorf("cannot listen on %s, so choose another address: %w", address, err)
		return nil, netip.AddrPort{}, err
	}
	self, err := netip.ParseAddrPort(conn.LocalAddr().String())
	return conn.(*net.UDPConn), self, err
}

func resolve(list string) (addresses []netip.AddrPort, _ error) {
	for name := range strings.SplitSeq(list, ",") {
		found, err := net.ResolveUDPAddr("udp4", name)
		if err != nil {
			return nil, err
		}
		address := found.AddrPort()
		addresses = append(addresses, netip.AddrPortFrom(address.Addr().Unmap(), address.Port()))
	}
	return addresses, nil
}
