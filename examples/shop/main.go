// A small shop on PostgreSQL and Redis, with its test. It uses the usual client libraries and nothing of Faultlab.
package main

import (
	"context"
	"log"
	"os"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/redis/go-redis/v9"
)

const initialStock = 1000

// stores are the database and the cache. Both connect when they are first used, and again after a failure.
type stores struct {
	db    *pgxpool.Pool
	cache *redis.Client
}

func connect() stores {
	db, err := pgxpool.New(context.Background(), "postgres://postgres@db/postgres?sslmode=disable")
	if err != nil {
		log.Fatal(err)
	}
	return stores{db, redis.NewClient(&redis.Options{Addr: "cache:6379", ContextTimeoutEnabled: true})}
}

func main() {
	log.SetFlags(0)
	switch {
	case len(os.Args) == 2 && os.Args[1] == "serve":
		serve(connect(), os.Getenv("BUG"))
	case len(os.Args) == 3 && os.Args[1] == "buy":
		buy(os.Args[2])
	case len(os.Args) == 2 && os.Args[1] == "audit":
		audit(connect())
	default:
		log.Fatal("usage: shop serve | buy CUSTOMER | audit")
	}
}
