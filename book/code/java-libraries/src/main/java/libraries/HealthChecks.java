package libraries;

import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.protobuf.services.HealthStatusManager;
import java.io.IOException;

final class HealthChecks {
    // A new HealthStatusManager reports SERVING at once, so requests would arrive during
    // the warm-up. The liveness probe asks for a name of its own, which must be set:
    // a probe for an unknown name fails, and the instance would be restarted.
    // Keep the manager, because a graceful shutdown needs it to report NOT_SERVING.
    static Server start(ServerBuilder<?> shop, HealthStatusManager health,
            Runnable warmUp) throws IOException {
        health.setStatus("", ServingStatus.NOT_SERVING); // the readiness probe asks for ""
        health.setStatus("liveness", ServingStatus.SERVING);
        Server server = shop.addService(health.getHealthService()).build().start();
        try {
            warmUp.run();
        } catch (RuntimeException | Error failure) {
            server.shutdownNow(); // or it stays alive but not ready for ever
            throw failure;
        }
        health.setStatus("", ServingStatus.SERVING);
        return server;
    }
}
