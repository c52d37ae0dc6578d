package main

import (
	"flag"
	"os"
	"time"

	"github.com/hashicorp/raft"
)

// elect runs an idle server of the cluster whose addresses are its arguments.
func elect() {
	own := flag.String("address", "", "this server's address")
	var cluster raft.Configuration
	for _, host := range arguments() {
		server := raft.Server{ID: raft.ServerID(host), Address: raft.ServerAddress(host + ":80")}
		cluster.Servers = append(cluster.Servers, server)
	}
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(*own)
	transport, err := raft.NewTCPTransport(*own+":80", nil, 3, 10*time.Second, os.Stderr)
	check(err)
	store := raft.NewInmemStore()
	snapshots := raft.NewInmemSnapshotStore()
	node, err := raft.NewRaft(config, &raft.MockFSM{}, store, store, snapshots, transport)
	check(err)
	check(node.BootstrapCluster(cluster).Error())
	select {} // the scenario finds the leader in the library's log
}
