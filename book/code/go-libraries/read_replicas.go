package libraries

import (
	"context"
	"time"

	"gorm.io/driver/postgres"
	"gorm.io/gorm"
	"gorm.io/plugin/dbresolver"
)

// UseReplica sends the queries of db to a replica, and leaves writes to the primary.
func UseReplica(db *gorm.DB, url string) error {
	replicas := []gorm.Dialector{postgres.Open(url)}
	return db.Use(dbresolver.Register(dbresolver.Config{Replicas: replicas}))
}

// ReadAddress reads from the primary for 10 s after the user's last write.
//
// dbresolver knows nothing of lag, so by default she may see her old address right
// after she has changed it. A lag of more than 10 s still shows it.
func ReadAddress(
	ctx context.Context, db *gorm.DB, user int, lastWrite time.Time,
) (address string, err error) {
	query := db.WithContext(ctx)
	if time.Since(lastWrite) < 10*time.Second {
		query = query.Clauses(dbresolver.Write)
	}
	query = query.Table("users").Select("address").Where("id = ?", user)
	err = query.Take(&address).Error
	return address, err
}
