package libraries

import (
	"context"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/status"
)

type fakeHealth struct {
	healthpb.UnimplementedHealthServer
	handle func(context.Context) error
}

func (f fakeHealth) Check(
	ctx context.Context, _ *healthpb.HealthCheckRequest,
) (*healthpb.HealthCheckResponse, error) {
	return &healthpb.HealthCheckResponse{}, f.handle(ctx)
}

func TestTheEarlierDeadlineReachesTheServer(t *testing.T) {
	withFakeClock(t, func(t *testing.T) {
		left := make(chan time.Duration, 1)
		hang := func(ctx context.Context) error {
			deadline, _ := ctx.Deadline()
			left <- time.Until(deadline)
			<-ctx.Done()
			return status.Error(codes.DeadlineExceeded, "too late")
		}
		server := grpc.NewServer()
		healthpb.RegisterHealthServer(server, fakeHealth{handle: hang})
		conn, _ := connect(t, grpc.NewClient, server)

		incoming, cancel := context.WithTimeout(t.Context(), 2*time.Second)
		defer cancel()
		_, err := IsServing(incoming, conn, time.Hour)
		equal(t, "the error", status.Code(err), codes.DeadlineExceeded)
		equal(t, "the server's time", <-left, 2*time.Second)
	})
}
