package main

import (
	"flag"
	"math/rand/v2"
	"time"

	"github.com/hashicorp/memberlist"
)

// gossip joins the members whose addresses are its arguments.
func gossip() {
	config := memberlist.DefaultLANConfig()
	flag.StringVar(&config.Name, "name", "", "this member's name")
	flag.StringVar(&config.BindAddr, "address", "", "this member's address")
	seeds := arguments()
	changes := make(chan memberlist.NodeEvent, 100)
	config.Events = &memberlist.ChannelEventDelegate{Ch: changes}
	// Members that started together would probe in step, and just after a fault at a full second.
	time.Sleep(rand.N(config.ProbeInterval))
	list, err := memberlist.Create(config)
	check(err)
	_, err = list.Join(seeds)
	check(err)
	for change := range changes {
		if change.Event == memberlist.NodeLeave {
			event("death")
		}
	}
}
