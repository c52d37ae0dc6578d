package libraries

import gocql "github.com/apache/cassandra-gocql-driver/v2"

// AddressesCluster reads and writes at a majority of the replicas in one data centre.
// A read then finds the confirmed writes of that data centre, but not of the others.
// The hosts must stand in that data centre.
//
// gocql's default is Quorum, a majority across all data centres. Other drivers have
// other defaults, so name the level in every service that shares the table.
func AddressesCluster(dataCentre string, hosts ...string) *gocql.ClusterConfig {
	cluster := gocql.NewCluster(hosts...)
	cluster.Keyspace = "shop"
	cluster.Consistency = gocql.LocalQuorum
	// "Local" is where the server that takes the request stands. A filter keeps
	// the other data centres out, whereas DCAwareRoundRobinPolicy falls back on them.
	cluster.HostFilter = gocql.DataCenterHostFilter(dataCentre)
	// If you add a TokenAwareHostPolicy, make a new one for each CreateSession.
	// Its second use panics, even if the first attempt has failed.
	return cluster
}
