package libraries

import (
	"context"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// ChoosePrimary proposes a replica, and returns the one that is chosen, which may be
// another controller's. etcd runs the consensus. Use a new key for each failover.
//
// A plain Put would replace the chosen value. A transaction whose condition fails
// returns no error, so look at Succeeded before you promote anything.
func ChoosePrimary(
	ctx context.Context, c *clientv3.Client, key, proposal string,
) (string, error) {
	reply, err := c.Txn(ctx).
		If(clientv3.Compare(clientv3.CreateRevision(key), "=", 0)).
		Then(clientv3.OpPut(key, proposal)).
		Else(clientv3.OpGet(key)).
		Commit()
	if err != nil {
		return "", err // The proposal may have been chosen. Call again to find out.
	}
	if reply.Succeeded {
		return proposal, nil
	}
	return string(reply.Responses[0].GetResponseRange().Kvs[0].Value), nil
}
