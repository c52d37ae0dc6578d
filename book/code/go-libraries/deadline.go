package libraries

import (
	"context"
	"time"

	"google.golang.org/grpc"
	health "google.golang.org/grpc/health/grpc_health_v1"
)

// IsServing asks a server for its health, and waits at most for budget.
//
// gRPC sets no deadline of its own. Derive ctx from the incoming request: the
// earlier of the two deadlines then counts, and gRPC sends it to the server.
func IsServing(
	ctx context.Context, conn *grpc.ClientConn, budget time.Duration,
) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, budget)
	defer cancel()
	reply, err := health.NewHealthClient(conn).Check(ctx, &health.HealthCheckRequest{})
	if err != nil {
		// After codes.DeadlineExceeded the server may still have done the work.
		return false, err
	}
	return reply.Status == health.HealthCheckResponse_SERVING, nil
}
