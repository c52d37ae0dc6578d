package libraries

import (
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/health"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
)

func TestAnInstanceIsAliveBeforeItIsReady(t *testing.T) {
	withFakeClock(t, func(t *testing.T) {
		probes := func(server *grpc.Server) func(name string) string {
			conn, _ := connect(t, grpc.NewClient, server)
			return func(name string) string {
				request := &healthpb.HealthCheckRequest{Service: name}
				reply := must(healthpb.NewHealthClient(conn).Check(t.Context(), request))
				return reply.Status.String()
			}
		}

		server, plain := grpc.NewServer(), health.NewServer()
		healthpb.RegisterHealthServer(server, plain)
		plain.SetServingStatus("liveness", healthpb.HealthCheckResponse_SERVING)
		probe := probes(server)
		equal(t, "readiness by default", probe(""), "SERVING")
		plain.Shutdown()
		equal(t, "liveness after Shutdown", probe("liveness"), "NOT_SERVING")

		server = grpc.NewServer()
		setReady := RegisterHealth(server)
		probe = probes(server)
		equal(t, "readiness when cold", probe(""), "NOT_SERVING")
		equal(t, "liveness when cold", probe("liveness"), "SERVING")
		setReady(true)
		equal(t, "readiness when warm", probe(""), "SERVING")
		setReady(false)
		equal(t, "readiness when draining", probe(""), "NOT_SERVING")
		equal(t, "liveness when draining", probe("liveness"), "SERVING")
	})
}
