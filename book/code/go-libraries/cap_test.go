package libraries

import "testing"

func TestAServerWithoutAMajorityOnlyShowsPrices(t *testing.T) {
	t.Parallel()
	client, servers := startEtcd(t, 3)
	ctx := t.Context()
	// A busy machine can cause an election, during which requests fail.
	eventually(t, "the price can be charged", func() bool {
		client.Put(ctx, "ticket", "1")
		price, _ := ReadPrice(ctx, client, "ticket", false)
		return price == "1"
	})
	for _, server := range servers[1:] {
		check(t, server.Kill())
		must(server.Wait())
	}

	equal(t, "a default read fails", errorOf(ReadPrice(ctx, client, "ticket", false)) != nil, true)
	eventually(t, "the price is shown", func() bool {
		price, _ := ReadPrice(ctx, client, "ticket", true)
		return price == "1"
	})
}
