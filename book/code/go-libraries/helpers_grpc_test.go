package libraries

import (
	"context"
	"fmt"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/resolver"
	"google.golang.org/grpc/resolver/manual"
	"google.golang.org/grpc/test/bufconn"
)

const (
	pricesTarget = "memory:///prices"
	pricesMethod = "/shop.Prices/Check"
)

// withPrices borrows the messages of the health check, so it needs no generated code.
// The health check's own handler would tell interceptors that the call is a health check.
func withPrices(server *grpc.Server, handle func(context.Context) error) *grpc.Server {
	answer := func(ctx context.Context, _ any) (any, error) {
		return &healthpb.HealthCheckResponse{}, handle(ctx)
	}
	handler := func(
		_ any, ctx context.Context, decode func(any) error, intercept grpc.UnaryServerInterceptor,
	) (any, error) {
		request := &healthpb.HealthCheckRequest{}
		if err := decode(request); err != nil {
			return nil, err
		}
		if intercept == nil {
			return answer(ctx, request)
		}
		return intercept(ctx, request, &grpc.UnaryServerInfo{FullMethod: pricesMethod}, answer)
	}
	server.RegisterService(&grpc.ServiceDesc{
		ServiceName: "shop.Prices",
		Methods:     []grpc.MethodDesc{{MethodName: "Check", Handler: handler}},
	}, nil)
	return server
}

func askPrices(ctx context.Context, conn *grpc.ClientConn) error {
	request, reply := &healthpb.HealthCheckRequest{}, &healthpb.HealthCheckResponse{}
	return conn.Invoke(ctx, pricesMethod, request, reply)
}

type dialFunc func(string, ...grpc.DialOption) (*grpc.ClientConn, error)

// connect runs the servers in memory, and counts how often the client looks them up again.
func connect(
	t *testing.T, dial dialFunc, servers ...*grpc.Server,
) (conn *grpc.ClientConn, lookups *atomic.Int32) {
	listeners := map[string]*bufconn.Listener{}
	var state resolver.State
	for n, server := range servers {
		name := fmt.Sprint("instance", n)
		listeners[name] = bufconn.Listen(1 << 16)
		state.Addresses = append(state.Addresses, resolver.Address{Addr: name})
		go server.Serve(listeners[name])
		t.Cleanup(server.Stop)
	}
	lookups = new(atomic.Int32)
	names := manual.NewBuilderWithScheme("memory")
	names.InitialState(state)
	names.ResolveNowCallback = func(resolver.ResolveNowOptions) { lookups.Add(1) }
	conn = must(dial(pricesTarget,
		grpc.WithResolvers(names),
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithContextDialer(func(ctx context.Context, name string) (net.Conn, error) {
			return listeners[name].DialContext(ctx)
		})))
	t.Cleanup(func() { conn.Close() })
	conn.Connect()
	synctest.Wait()
	return conn, lookups
}
