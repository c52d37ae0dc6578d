package libraries

import (
	"context"
	"testing"

	"github.com/redis/go-redis/v9"
)

// leaving is a caller who leaves just before each command of Redis.
type leaving struct{ cancel func() }

func (leaving) DialHook(next redis.DialHook) redis.DialHook { return next }

func (leaving) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return next
}

func (l leaving) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, command redis.Cmder) error {
		l.cancel()
		return next(ctx, command)
	}
}

func TestTheCopyGoesAlthoughTheCallerHasLeft(t *testing.T) {
	t.Parallel()
	_, db := newSchema(t)
	must(db.Exec("CREATE TABLE prices AS SELECT 'mug' AS id, 100 AS cents"))
	cache := newRedisClient(t, serverURL(t, "REDIS_URL"))
	ctx := t.Context()

	check(t, cache.Set(ctx, "price:mug", 100, 0).Err())
	equal(t, "a TTL of 0 is none", cache.TTL(ctx, "price:mug").Val(), -1)
	check(t, CachePrice(ctx, cache, "mug", 100))
	equal(t, "the copy expires", cache.TTL(ctx, "price:mug").Val() > 0, true)

	request, cancel := context.WithCancel(ctx)
	cache.AddHook(leaving{cancel})
	check(t, SetPrice(request, db, cache, "mug", 200))
	equal(t, "new prices", count(db, "prices WHERE cents = 200"), 1)
	failsWith(t, "the copy", cache.Get(ctx, "price:mug").Err(), redis.Nil)

	check(t, CachePrice(ctx, cache, "mug", 200))
	failsWith(t, "a plain delete", cache.Del(request, "price:mug").Err(), context.Canceled)
	equal(t, "the copy after it", cache.Get(ctx, "price:mug").Val(), "200")
}

func TestTheDeleteWaitsForTheCommitAlthoughTheCallerHasLeft(t *testing.T) {
	t.Parallel()
	_, db := newSchema(t)
	must(db.Exec("CREATE TABLE prices AS SELECT 'cup' AS id, 100 AS cents"))
	cache := newRedisClient(t, serverURL(t, "REDIS_URL"))
	ctx := t.Context()
	blocker := must(db.Begin())
	defer blocker.Rollback()
	must(blocker.Exec("LOCK prices IN SHARE MODE"))

	request, leave := context.WithCancel(ctx)
	defer leave()
	ended := make(chan error, 1)
	go func() { ended <- SetPrice(request, db, cache, "cup", 200) }()
	eventually(t, "the update waits", func() bool {
		const waiting = "pg_locks WHERE relation = 'prices'::regclass AND NOT granted"
		return count(db, waiting) > 0
	})
	leave()
	check(t, CachePrice(ctx, cache, "cup", 100))
	check(t, blocker.Rollback())

	check(t, receive(t, ended))
	equal(t, "new prices", count(db, "prices WHERE cents = 200"), 1)
	failsWith(t, "the old copy", cache.Get(ctx, "price:cup").Err(), redis.Nil)
}
