package main

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	goredis "github.com/redis/go-redis/v9"

	"demos/cache-consistency/cache"
	"demos/kit"
	"demos/kit/postgres"
	"demos/kit/redis"
)

const (
	tables = cache.Table + `
	CREATE TABLE prices (product text PRIMARY KEY, dollars int NOT NULL, version int NOT NULL);`

	ttl      = time.Minute
	leaseTTL = time.Second
)

// A price has the version 0 if the product has no row. That is cached too.
type price struct {
	Dollars int  `json:"dollars"`
	Version int  `json:"version"`
	Cached  bool `json:"cached"`
}

type app struct {
	db     *pgxpool.Pool
	redis  *redis.Client
	cache  *cache.Cache
	prefix string // of the keys in Redis
}

func newApp(db *pgxpool.Pool, prefix string) (app, error) {
	client, err := redis.New(redis.URL())
	if err != nil {
		return app{}, err
	}
	c, err := cache.New(db, client, ttl, leaseTTL)
	if err != nil {
		return app{}, errors.Join(err, client.Close())
	}
	return app{db, client, c, prefix}, nil
}

func runApp(ctx context.Context) error {
	db, err := postgres.Open(ctx, postgres.URL(), "cache_consistency", tables)
	if err != nil {
		return err
	}
	defer postgres.Close(db)
	a, err := newApp(db, "demo-price:")
	if err != nil {
		return err
	}
	defer a.redis.Close()
	// This may stop at any moment: the keys that it has not deleted stay in the table.
	go a.cache.Run(ctx, 500*time.Millisecond, 500*time.Millisecond)

	mux := http.NewServeMux()
	mux.Handle("GET /prices/{product}", kit.Handler(func(r *http.Request) (any, error) {
		return a.read(r.Context(), r.PathValue("product"), a.query)
	}))
	// A decision about money never rests on a copy.
	mux.Handle("GET /checkout/{product}", kit.Handler(func(r *http.Request) (any, error) {
		return a.query(r.Context(), r.PathValue("product"))
	}))
	mux.Handle("PUT /prices/{product}", kit.Handler(func(r *http.Request) (any, error) {
		dollars, err := strconv.ParseUint(r.FormValue("dollars"), 10, 31)
		if err != nil {
			return nil, kit.Status(http.StatusBadRequest, "give a price, as in ?dollars=12")
		}
		return a.write(r.Context(), r.PathValue("product"), int(dollars))
	}))
	return kit.Serve(ctx, *listen, http.TimeoutHandler(mux, 2*time.Second, "try again"))
}

func (a app) query(ctx context.Context, product string) (p price, err error) {
	const query = "SELECT dollars, version FROM prices WHERE product = $1"
	err = a.db.QueryRow(ctx, query, product).Scan(&p.Dollars, &p.Version)
	if errors.Is(err, pgx.ErrNoRows) {
		return price{}, nil
	}
	return p, err
}

func (a app) write(ctx context.Context, product string, dollars int) (price, error) {
	const upsert = `INSERT INTO prices VALUES ($1, $2, 1) ON CONFLICT (product)
		DO UPDATE SET dollars = $2, version = prices.version + 1 RETURNING version`
	p := price{Dollars: dollars}
	err := a.cache.Write(ctx, a.prefix+product, func(tx pgx.Tx) error {
		return tx.QueryRow(ctx, upsert, product, dollars).Scan(&p.Version)
	})
	return p, err
}

// read takes the query as an argument, so that the tour can make it slow.
func (a app) read(
	ctx context.Context, product string, query func(context.Context, string) (price, error),
) (p price, err error) {
	get := a.cache.Get
	if *noLease {
		get = a.getWithoutLease
	}
	isHit := true
	encoded, err := get(ctx, a.prefix+product, func(ctx context.Context) (string, error) {
		isHit = false
		row, err := query(ctx, product)
		if err != nil {
			return "", err
		}
		encoded, err := json.Marshal(row)
		return string(encoded), err
	})
	if err != nil {
		return price{}, err
	}
	err = json.Unmarshal([]byte(encoded), &p)
	p.Cached = isHit
	return p, err
}

// getWithoutLease is the mistake, and the usual cache-aside. If a write and its delete come
// between the load and the SET, the old value stays for a whole TTL.
func (a app) getWithoutLease(ctx context.Context, key string, load cache.Loader) (string, error) {
	value, err := a.redis.Get(ctx, key).Result()
	if !errors.Is(err, goredis.Nil) {
		return value, err
	}
	if value, err = load(ctx); err != nil {
		return "", err
	}
	return value, a.redis.Set(ctx, key, value, ttl).Err()
}
