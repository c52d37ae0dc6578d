package libraries

import (
	"context"
	"fmt"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// ReadPrice reads a price, either to charge it or only to show it.
//
// By default a read needs a majority, so a server that is cut off cannot answer.
// With WithSerializable it answers from its own copy, which may be stale.
func ReadPrice(
	ctx context.Context, c *clientv3.Client, key string, onlyToShow bool,
) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	var options []clientv3.OpOption
	if onlyToShow {
		options = append(options, clientv3.WithSerializable())
	}
	reply, err := c.Get(ctx, key, options...)
	if err != nil {
		return "", err
	}
	if len(reply.Kvs) == 0 {
		return "", fmt.Errorf("%s has no price", key)
	}
	return string(reply.Kvs[0].Value), nil
}
