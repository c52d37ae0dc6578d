package libraries

import (
	"context"
	"net"
	"testing"

	gocql "github.com/apache/cassandra-gocql-driver/v2"
)

// Without a Cassandra, this checks only the settings.
func TestTheConsistencyLevelIsLocalQuorum(t *testing.T) {
	t.Parallel()
	equal(t, "the default", gocql.NewCluster().Consistency, gocql.Quorum)
	equal(t, "ours", AddressesCluster("east").Consistency, gocql.LocalQuorum)
}

func TestNoRequestGoesToAnotherDataCentre(t *testing.T) {
	t.Parallel()
	hostIn := func(dataCentre string) *gocql.HostInfo {
		row := map[string]any{"data_center": dataCentre, "rpc_address": "127.0.0.1"}
		return must(gocql.NewTestHostInfoFromRow(row))
	}
	policy := gocql.DCAwareRoundRobinPolicy("east")
	policy.AddHost(hostIn("west"))
	next := policy.Pick(nil)
	equal(t, "with the policy alone", next().Info().DataCenter(), "west")

	filter := AddressesCluster("east").HostFilter
	equal(t, "east is accepted", filter.Accept(hostIn("east")), true)
	equal(t, "west is accepted", filter.Accept(hostIn("west")), false)
}

// downDialer fails without opening a socket.
type downDialer struct{}

func (downDialer) DialContext(context.Context, string, string) (net.Conn, error) {
	return nil, errDown
}

func TestConnectingCanBeTriedAgain(t *testing.T) {
	t.Parallel()
	panicsOnRetry := func(cluster *gocql.ClusterConfig) (panicked bool) {
		defer func() { panicked = recover() != nil }()
		cluster.Dialer = downDialer{}
		for range 2 {
			equal(t, "connected", errorOf(cluster.CreateSession()) == nil, false)
		}
		return false
	}
	tokenAware := gocql.NewCluster("127.0.0.1")
	policy := gocql.TokenAwareHostPolicy(gocql.RoundRobinHostPolicy())
	tokenAware.PoolConfig.HostSelectionPolicy = policy
	equal(t, "a token-aware policy panics", panicsOnRetry(tokenAware), true)
	equal(t, "ours panics", panicsOnRetry(AddressesCluster("east", "127.0.0.1")), false)
}
