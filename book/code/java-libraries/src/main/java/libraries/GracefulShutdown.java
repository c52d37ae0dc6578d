package libraries;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.grpc.Server;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.protobuf.services.HealthStatusManager;
import java.time.Duration;

final class GracefulShutdown {
    // Call this from a shutdown hook. shutdown() alone refuses new calls while the
    // balancer still sends them, and returns before the calls in flight have ended.
    static void stop(Server server, HealthStatusManager health, Duration drain)
            throws InterruptedException {
        health.setStatus("", ServingStatus.NOT_SERVING);
        Thread.sleep(drain.toMillis()); // until every balancer has noticed
        server.shutdown();
        if (!server.awaitTermination(20, SECONDS)) {
            server.shutdownNow(); // cancels the calls that are left
        }
    }
}
