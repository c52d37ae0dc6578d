package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"time"

	"demos/kit"
)

// load lets one client for each node read and write the same key. Faultlab then judges whether a
// single copy could have given their answers.
func load(ctx context.Context) error {
	var clients sync.WaitGroup
	all := strings.Split(*nodes, ",")
	url := func(i int) string { return "http://" + all[i%len(all)] + "/values/price" }
	for i := range all {
		clients.Go(func() { runClient(ctx, i+1, url(i), url(i+1)) })
	}
	clients.Wait()
	return nil
}

func runClient(ctx context.Context, number int, url, nextURL string) {
	client := kit.Client{Timeout: 300 * time.Millisecond}
	process := fmt.Sprint("c", number)
	for step := 1; kit.Sleep(ctx, rand.N(200*time.Millisecond)); step++ {
		if (number+step)%2 == 1 {
			// A second node must not show an older value than the first has just shown.
			read(ctx, client, process, url)
			read(ctx, client, process, nextURL)
			continue
		}
		value := fmt.Sprintf("%d.%d", number, step)
		write := kit.Operation{Process: process, F: "write", Value: value}
		write.Record("invoke")
		err := client.Call(ctx, "PUT", url, value, nil)
		kit.Sometimes("a-write-is-refused", kit.Code(err) == 503)
		if err == nil {
			write.Record("ok")
			continue
		}
		// A failed write may take effect at any later time, so its process never finishes it.
		write.Record("info")
		process = "c" + value
	}
}

func read(ctx context.Context, client kit.Client, process, url string) {
	read := kit.Operation{Process: process, F: "read"}
	read.Record("invoke")
	var value string
	err := client.Call(ctx, "GET", url, nil, &value)
	if err != nil {
		read.Record("fail")
		return
	}
	if value != "" {
		read.Value = value
	}
	read.Record("ok")
}

// audit demands that, after the faults, each node takes a write which the next node returns.
func audit(ctx context.Context) error {
	all := strings.Split(*nodes, ",")
	for i, address := range all {
		path := fmt.Sprint("/values/audit-", i)
		var got string
		if err := insist(ctx, "PUT", address+path, "written", nil); err != nil {
			return err
		}
		if err := insist(ctx, "GET", all[(i+1)%len(all)]+path, nil, &got); err != nil {
			return err
		}
		kit.Always("each-node-serves", got == "written", "%s is %q", path, got)
	}
	return nil
}

// insist repeats a request, since the first may meet a connection that a fault has broken.
func insist(ctx context.Context, method, target string, in, out any) (err error) {
	for range 4 {
		client := kit.Client{Timeout: 300 * time.Millisecond}
		if err = client.Call(ctx, method, "http://"+target, in, out); err == nil {
			break
		}
	}
	return err
}
