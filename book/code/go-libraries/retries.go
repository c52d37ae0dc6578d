package libraries

import "google.golang.org/grpc"

// Without a policy, gRPC does not retry a call that has reached the server. With a
// policy but no retryThrottling, an outage triples the load. Here each failure costs
// a token and each success returns 0.1, and retries stop when half are gone.
const retryConfig = `{
	"methodConfig": [{
		"name": [{"service": "shop.Prices"}],
		"retryPolicy": {
			"maxAttempts": 3,
			"initialBackoff": "0.1s",
			"maxBackoff": "1s",
			"backoffMultiplier": 2,
			"retryableStatusCodes": ["UNAVAILABLE"]
		}
	}],
	"retryThrottling": {"maxTokens": 10, "tokenRatio": 0.1}
}`

func DialRetrying(target string, options ...grpc.DialOption) (*grpc.ClientConn, error) {
	options = append(options, grpc.WithDefaultServiceConfig(retryConfig))
	return grpc.NewClient(target, options...)
}
