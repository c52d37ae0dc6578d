package libraries

import (
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/keepalive"
)

// DialBalanced spreads calls over all addresses of a target such as
// "dns:///prices:8080". The default, pick_first, sends them all to one instance.
func DialBalanced(target string, options ...grpc.DialOption) (*grpc.ClientConn, error) {
	const config = `{"loadBalancingConfig": [{"round_robin": {}}]}`
	options = append(options, grpc.WithDefaultServiceConfig(config))
	return grpc.NewClient(target, options...)
}

// NewPricesServer ends each connection after about a minute, which makes its client
// look up the addresses again. By default a connection lasts for ever, so clients
// never learn of a new instance.
func NewPricesServer(options ...grpc.ServerOption) *grpc.Server {
	age := keepalive.ServerParameters{MaxConnectionAge: time.Minute}
	return grpc.NewServer(append(options, grpc.KeepaliveParams(age))...)
}
