package libraries

import (
	"context"

	"golang.org/x/sync/semaphore"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/status"
)

// Shed is an option for grpc.NewServer that rejects unary calls beyond limit at once.
//
// By default the server runs every call that arrives. MaxConcurrentStreams does not
// shed either: it makes the excess calls wait in the client.
func Shed(limit int64) grpc.ServerOption {
	inFlight := semaphore.NewWeighted(limit)
	return grpc.ChainUnaryInterceptor(func(
		ctx context.Context, request any, call *grpc.UnaryServerInfo, next grpc.UnaryHandler,
	) (any, error) {
		// A health check that is shed would take a working instance out of service.
		if call.FullMethod == healthpb.Health_Check_FullMethodName {
			return next(ctx, request)
		}
		if !inFlight.TryAcquire(1) {
			return nil, status.Error(codes.ResourceExhausted, "the search is overloaded")
		}
		defer inFlight.Release(1)
		return next(ctx, request)
	})
}
