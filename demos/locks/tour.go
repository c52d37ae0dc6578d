package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"time"

	"demos/kit/redis"
	"demos/locks/lock"
)

// tour freezes c1 between its read and its write, and lets c2 take a whole turn meanwhile.
func tour(ctx context.Context) error {
	client, err := redis.Open(ctx, redis.URL())
	if err != nil {
		return err
	}
	defer client.Close()
	name := "tour-" + rand.Text()
	defer client.Del(ctx, lock.Keys(name)...)
	pointsLock, err := lock.New(client, name, time.Minute)
	if err != nil {
		return err
	}
	folder, err := os.MkdirTemp("", "locks")
	if err != nil {
		return err
	}
	defer os.RemoveAll(folder)
	store, err := lock.OpenStore[int](filepath.Join(folder, "points.json"))
	if err != nil {
		return err
	}
	storage := httptest.NewServer(storageRoutes(store))
	defer storage.Close()

	confirmed := 0
	var failure error
	turn := func(worker string, work func()) {
		err := pointsLock.Do(ctx, func(ctx context.Context, token lock.Token) error {
			fmt.Printf("%s gets the lock with token %d, and reads.\n", worker, token.Number)
			if points, err := addPoint(ctx, storage.URL, token, work); err != nil {
				fmt.Printf("  %s is rejected: %v\n", worker, err)
			} else {
				fmt.Printf("  %s has written %d\n", worker, points)
				confirmed++
			}
			return nil
		})
		failure = errors.Join(failure, err)
	}
	turn("c1", func() {
		fmt.Println("c1 freezes, and its lease expires.")
		failure = client.PExpire(ctx, lock.Keys(name)[0], 0).Err()
		turn("c2", func() {})
		fmt.Println("c1 wakes up, and writes.")
	})
	turn("c1", func() {})
	fmt.Println("Confirmed additions:", confirmed, "Points:", store.Peek())
	return failure
}
