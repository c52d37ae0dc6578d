package libraries

import (
	"database/sql"
	"testing"
	"time"

	"gorm.io/driver/postgres"
	"gorm.io/gorm"
)

func TestAUserReadsHerOwnWrite(t *testing.T) {
	t.Parallel()
	// A second schema stands for a replica that lags for ever.
	_, primary := newSchema(t)
	replicaURL, replica := newSchema(t)
	for _, server := range []*sql.DB{primary, replica} {
		must(server.Exec("CREATE TABLE users AS SELECT 1 AS id, 'Leeds' AS address"))
	}
	db := must(gorm.Open(postgres.New(postgres.Config{Conn: primary})))
	check(t, UseReplica(db, replicaURL))

	check(t, db.Table("users").Where("id = 1").Update("address", "York").Error)
	equal(t, "a plain read", must(ReadAddress(t.Context(), db, 1, time.Time{})), "Leeds")
	equal(t, "a read after a write", must(ReadAddress(t.Context(), db, 1, time.Now())), "York")
}
