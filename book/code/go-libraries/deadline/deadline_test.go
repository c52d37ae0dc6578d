package deadline

import (
	"context"
	"net"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	health "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/status"
)

// hanging never answers, and reports how much time its caller left it.
type hanging struct {
	health.UnimplementedHealthServer
	left chan time.Duration
}

func (h *hanging) Check(ctx context.Context, _ *health.HealthCheckRequest) (*health.HealthCheckResponse, error) {
	deadline, _ := ctx.Deadline()
	h.left <- time.Until(deadline)
	<-ctx.Done()
	return nil, status.Error(codes.DeadlineExceeded, "too late")
}

func TestTheEarlierDeadlineReachesTheServer(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	service := &hanging{left: make(chan time.Duration, 1)}
	server := grpc.NewServer()
	health.RegisterHealthServer(server, service)
	go server.Serve(listener)
	defer server.Stop()
	conn, err := grpc.NewClient(listener.Addr().String(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()

	incoming, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	if _, err := IsServing(incoming, conn, time.Hour); status.Code(err) != codes.DeadlineExceeded {
		t.Fatalf("ended with %v", err)
	}
	if left := <-service.left; left <= 0 || left > 2*time.Second {
		t.Fatalf("the server had %v", left)
	}
}
