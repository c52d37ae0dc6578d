package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"demos/kit"
	"demos/replicated-log/replog"
)

// tour lets a leader fail with a record that its followers lack. The tour plays the controller, so
// that no timeout decides what happens.
func tour(ctx context.Context) error {
	dir, err := os.MkdirTemp("", "replicated-log")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	var assignment atomic.Pointer[replog.Assignment]
	var isCut atomic.Bool
	all := map[string]*replog.Broker{}
	config := replog.Config{MinInSync: 2, Tick: 10 * time.Millisecond}
	config.Heartbeat = func(context.Context, replog.Heartbeat) (replog.Assignment, error) {
		return *assignment.Load(), nil
	}
	config.Fetch = func(ctx context.Context, leader string, f replog.Fetch) (replog.Batch, error) {
		batch, err := all[leader].Fetch(ctx, f)
		if leader == "b1" && isCut.Load() {
			return replog.Batch{}, errors.New("b1 is cut off")
		}
		return batch, err
	}
	isr := []string{"b1", "b2", "b3"}
	for _, name := range isr {
		config.Name = name
		path := filepath.Join(dir, name)
		if err := replog.Create(path); err != nil {
			return err
		}
		if all[name], err = replog.Open(path, config); err != nil {
			return err
		}
		defer all[name].Close()
	}
	// read waits until the broker leads, and has committed so many records.
	read := func(leader string, count int) (records []replog.Record) {
		for err := replog.ErrNotLeader; err != nil || len(records) < count; {
			if !kit.Sleep(ctx, time.Millisecond) {
				break
			}
			records, err = all[leader].Read(0)
		}
		return records
	}
	order := func(leader, value string, patience time.Duration) {
		ctx, cancel := context.WithTimeout(ctx, patience)
		defer cancel()
		if offset, err := produce(ctx, all[leader], replog.Record{Value: value}); err != nil {
			fmt.Printf("  %s is not confirmed: %v\n", value, err)
		} else {
			fmt.Printf("  %s is confirmed at offset %d\n", value, offset)
		}
	}

	fmt.Println("b1 leads, and the ISR is", isr)
	assignment.Store(&replog.Assignment{Version: 1, Epoch: 1, Leader: "b1", ISR: isr})
	for _, broker := range all {
		go broker.Run(ctx)
	}
	read("b1", 0)
	order("b1", "order-1", time.Minute)
	read("b1", 1)
	fmt.Println("The followers are cut off from b1.")
	isCut.Store(true)
	order("b1", "order-2", 50*time.Millisecond)
	fmt.Println("  records below the high watermark:", len(read("b1", 0)))
	fmt.Println("b2 takes over in epoch 2.")
	assignment.Store(&replog.Assignment{Version: 2, Epoch: 2, Leader: "b2", ISR: isr[1:]})
	read("b2", 0)
	order("b2", "order-3", time.Minute)
	for offset, record := range read("b2", 2) {
		fmt.Printf("Offset %d has %s, of epoch %d\n", offset, record.Value, record.Epoch)
	}
	return nil
}
