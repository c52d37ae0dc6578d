package libraries

import (
	"testing"

	gocql "github.com/apache/cassandra-gocql-driver/v2"
)

// Without a Cassandra, this checks only the settings.
func TestTheConsistencyLevelIsLocalQuorum(t *testing.T) {
	t.Parallel()
	equal(t, "the default", gocql.NewCluster().Consistency, gocql.Quorum)
	equal(t, "ours", AddressesCluster("east").Consistency, gocql.LocalQuorum)
}
