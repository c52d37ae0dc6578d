package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"

	"demos/kit/postgres"
	"demos/kit/redis"
)

// tour shows both ways in which an old price could stay: a slow reader, and a lost delete.
func tour(ctx context.Context) error {
	db, drop, err := postgres.Scratch(ctx, tables+"INSERT INTO prices VALUES ('tea', 10, 1);")
	if err != nil {
		return err
	}
	defer drop()
	// Without a server, this says how to start one.
	client, err := redis.Open(ctx, redis.URL())
	if err != nil {
		return err
	}
	defer client.Close()
	prefix := "demo-tour-" + rand.Text() + ":"
	app1, err := newApp(db, prefix)
	if err != nil {
		return err
	}
	defer app1.redis.Close()
	app2, err := newApp(db, prefix)
	if err != nil {
		return err
	}
	defer app2.redis.Close()
	show := func() error {
		page, pageErr := app1.read(ctx, "tea", app1.query)
		checkout, checkoutErr := app1.query(ctx, "tea")
		if err := errors.Join(pageErr, checkoutErr); err != nil {
			return err
		}
		fmt.Printf("  the page says $%d, the checkout $%d\n", page.Dollars, checkout.Dollars)
		return nil
	}

	fmt.Println("app1 misses and loads the price. Before it stores it, app2 writes $12.")
	slow, err := app1.read(ctx, "tea", func(ctx context.Context, product string) (price, error) {
		old, queryErr := app1.query(ctx, product)
		_, writeErr := app2.write(ctx, product, 12)
		return old, errors.Join(queryErr, writeErr)
	})
	if err != nil {
		return err
	}
	fmt.Printf("  the slow reader gets $%d\n", slow.Dollars)
	if err := show(); err != nil {
		return err
	}
	// On a busy machine, that read can outlast its lease and store nothing.
	for p := (price{}); !p.Cached; {
		if p, err = app1.read(ctx, "tea", app1.query); err != nil {
			return err
		}
	}

	fmt.Println("app2 loses its connection to Redis, and writes $15.")
	if err := app2.redis.Close(); err != nil {
		return err
	}
	_, err = app2.write(ctx, "tea", 15)
	fmt.Println("  the write is confirmed:", err == nil)
	if err := show(); err != nil {
		return err
	}
	fmt.Println("app1 finds the key in the table stale_keys, and deletes the copy.")
	if err := app1.cache.Flush(ctx); err != nil {
		return err
	}
	return show()
}
