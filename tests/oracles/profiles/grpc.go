package main

import (
	"context"
	"flag"
	"math/rand/v2"
	"net"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	health "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/resolver"
	"google.golang.org/grpc/resolver/manual"
	"google.golang.org/grpc/status"
)

// server borrows the method of gRPC's health service, which saves generated code.
type server struct {
	health.UnimplementedHealthServer
	work   time.Duration
	errors float64
	next   health.HealthClient
}

func (s *server) Check(
	ctx context.Context, request *health.HealthCheckRequest,
) (*health.HealthCheckResponse, error) {
	event("request")
	defer event("finished")
	select {
	case <-time.After(s.work):
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	if rand.Float64() < s.errors {
		return nil, status.Error(codes.Unavailable, "a planned error")
	}
	if s.next != nil {
		return s.next.Check(ctx, request)
	}
	return &health.HealthCheckResponse{}, nil
}

// serve answers requests. Its arguments are the addresses of a service that each request calls.
func serve() {
	var s server
	flag.DurationVar(&s.work, "time", time.Millisecond, "how long a request takes")
	flag.Float64Var(&s.errors, "errors", 0, "the share of requests that fail")
	if next := arguments(); len(next) > 0 {
		s.next = connect(next)
	}
	listener, err := net.Listen("tcp", ":80")
	check(err)
	rpc := grpc.NewServer()
	health.RegisterHealthServer(rpc, &s)
	check(rpc.Serve(listener))
}

// call makes calls at a constant rate, whatever becomes of the earlier ones.
func call() {
	every := flag.Duration("every", 50*time.Millisecond, "the time between two calls")
	timeout := flag.Duration("timeout", 0, "the deadline of a call")
	patience := flag.Duration("cancel", 0, "when a call is cancelled, without a deadline")
	guardName := flag.String("guard", "none", "the breaker or limiter around each call")
	client := connect(arguments())
	guarded := guards[*guardName]()

	send := func() error {
		event("sent")
		ctx, cancel := context.WithCancel(context.Background())
		defer cancel()
		if *patience > 0 {
			time.AfterFunc(*patience, cancel)
		}
		if *timeout > 0 {
			ctx, cancel = context.WithTimeout(ctx, *timeout)
			defer cancel()
		}
		_, err := client.Check(ctx, &health.HealthCheckRequest{})
		return err
	}
	for ticks := time.Tick(*every); ; <-ticks {
		go func() {
			if guarded(send) == nil {
				event("ok")
			} else {
				event("failed")
			}
		}()
	}
}

// connect uses grpc-go's defaults. The addresses are listed, as DNS would vary their order.
func connect(hosts []string) health.HealthClient {
	var state resolver.State
	for _, host := range hosts {
		state.Addresses = append(state.Addresses, resolver.Address{Addr: host + ":80"})
	}
	list := manual.NewBuilderWithScheme("list")
	list.InitialState(state)
	plain := grpc.WithTransportCredentials(insecure.NewCredentials())
	connection, err := grpc.NewClient("list:///", grpc.WithResolvers(list), plain)
	check(err)
	return health.NewHealthClient(connection)
}
