package kit

import (
	"flag"
	"slices"
	"testing"
	"time"
)

var (
	testPause   = Positive("pause", time.Second, "")
	testServer  = URL("server", "http://a", "")
	testServers = URLs("servers", "http://a,http://b", "")
)

func TestFlagsRefuseBadValues(t *testing.T) {
	for name, values := range map[string][]string{
		"pause":   {"0s", "-1s", "1"},
		"server":  {"", "a:80", "ftp://a", "http://", "http://a:b", "http://a?b"},
		"servers": {"", "http://a,", "b,http://a"},
	} {
		for _, value := range values {
			if flag.Set(name, value) == nil {
				t.Errorf("-%s accepts %q", name, value)
			}
		}
	}
}

func TestFlagsTakeGoodValues(t *testing.T) {
	good := map[string]string{"pause": "2s", "server": "https://c/", "servers": "http://d:1/"}
	for name, value := range good {
		if err := flag.Set(name, value); err != nil {
			t.Fatal(err)
		}
	}
	if *testPause != 2*time.Second || *testServer != "https://c" ||
		!slices.Equal(*testServers, []string{"http://d:1"}) {
		t.Errorf("got %v, %v and %v", *testPause, *testServer, *testServers)
	}
}
