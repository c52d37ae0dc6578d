package libraries

import (
	"context"
	"database/sql"
	"errors"
	"math/rand/v2"
	"time"

	"github.com/redis/go-redis/v9"
)

// CachePrice stores a copy for about a minute. With an expiration of 0, go-redis
// would keep it for ever, and with it any old value that a slow reader has stored.
func CachePrice(ctx context.Context, cache *redis.Client, id string, cents int) error {
	ttl := time.Minute + rand.N(10*time.Second)
	return cache.Set(ctx, "price:"+id, cents, ttl).Err()
}

// SetPrice commits the price, and then deletes its copy.
func SetPrice(
	ctx context.Context, db *sql.DB, cache *redis.Client, id string, cents int,
) error {
	// If the caller left, ExecContext would return while the commit may still go on,
	// so the delete could come too early. And go-redis would not even send it.
	ctx = context.WithoutCancel(ctx)
	write, cancelWrite := context.WithTimeout(ctx, 10*time.Second)
	defer cancelWrite()
	const update = "UPDATE prices SET cents = $1 WHERE id = $2"
	_, err := db.ExecContext(write, update, cents, id)
	// Delete after an error too: it may have committed. If it commits even later,
	// only the TTL removes an old copy.
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	return errors.Join(err, cache.Del(ctx, "price:"+id).Err())
}
