package libraries

import (
	"google.golang.org/grpc"
	"google.golang.org/grpc/health"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
)

// RegisterHealth answers readiness probes under the name "", and liveness probes
// under "liveness". Call setReady(true) after warm-up, and setReady(false) to drain.
//
// A new health server says SERVING at once, so a cold instance would get requests.
// Its Shutdown is no way to drain, because that fails the liveness probe too.
func RegisterHealth(server *grpc.Server) (setReady func(bool)) {
	checks := health.NewServer()
	checks.SetServingStatus("liveness", healthpb.HealthCheckResponse_SERVING)
	setReady = func(ready bool) {
		status := healthpb.HealthCheckResponse_NOT_SERVING
		if ready {
			status = healthpb.HealthCheckResponse_SERVING
		}
		checks.SetServingStatus("", status)
	}
	setReady(false)
	healthpb.RegisterHealthServer(server, checks)
	return setReady
}
