package main

import (
	"flag"
	"os"
	"time"

	"github.com/hashicorp/raft"
)

// syncingStore keeps its log in memory, and waits for the disk as a durable store does.
type syncingStore struct {
	*raft.InmemStore
	file *os.File
}

func (s syncingStore) StoreLogs(logs []*raft.Log) error {
	if _, err := s.file.WriteString("."); err != nil {
		return err
	}
	if err := s.file.Sync(); err != nil {
		return err
	}
	return s.InmemStore.StoreLogs(logs)
}

// slowMachine needs a while for each snapshot.
type slowMachine struct {
	raft.MockFSM
	work time.Duration
}

func (m *slowMachine) Snapshot() (raft.FSMSnapshot, error) {
	time.Sleep(m.work)
	return m.MockFSM.Snapshot()
}

// elect runs a server of the cluster whose addresses are its arguments.
func elect() {
	own := flag.String("address", "", "this server's address")
	busy := flag.Bool("busy", false, "write ten times a second while this server leads")
	var machine slowMachine
	flag.DurationVar(&machine.work, "snapshot", 0, "take snapshots often, which need this long")
	var cluster raft.Configuration
	for _, host := range arguments() {
		server := raft.Server{ID: raft.ServerID(host), Address: raft.ServerAddress(host + ":80")}
		cluster.Servers = append(cluster.Servers, server)
	}
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(*own)
	if machine.work > 0 {
		config.SnapshotThreshold, config.SnapshotInterval = 10, time.Second
	}
	transport, err := raft.NewTCPTransport(*own+":80", nil, 3, 10*time.Second, os.Stderr)
	check(err)
	file, err := os.Create("log")
	check(err)
	store := syncingStore{raft.NewInmemStore(), file}
	snapshots := raft.NewInmemSnapshotStore()
	node, err := raft.NewRaft(config, &machine, store, store, snapshots, transport)
	check(err)
	check(node.BootstrapCluster(cluster).Error())
	// The scenario finds the leader in the library's log.
	for range time.Tick(100 * time.Millisecond) {
		if *busy && node.State() == raft.Leader && node.Apply(nil, time.Second).Error() == nil {
			event("ok")
		}
	}
}
