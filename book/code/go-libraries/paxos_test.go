package libraries

import "testing"

func TestAChosenPrimaryIsNeverReplaced(t *testing.T) {
	t.Parallel()
	client, _ := startEtcd(t, 1)
	ctx := t.Context()
	equal(t, "p1 learns", must(ChoosePrimary(ctx, client, "failover/1", "A")), "A")
	equal(t, "p2 learns", must(ChoosePrimary(ctx, client, "failover/1", "B")), "A")

	must(client.Put(ctx, "failover/1", "B"))
	equal(t, "after a plain Put", must(ChoosePrimary(ctx, client, "failover/1", "A")), "B")
}
