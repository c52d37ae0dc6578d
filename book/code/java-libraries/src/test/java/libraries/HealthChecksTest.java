package libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import java.io.IOException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class HealthChecksTest {
    private final String address = InProcessServerBuilder.generateName();
    private final HealthStatusManager health = new HealthStatusManager();
    @AutoClose("shutdownNow")
    private Server server;

    @Test
    void byDefaultAColdInstanceIsReadyButNotAlive() throws IOException {
        server = InProcessServerBuilder.forName(address)
                .addService(health.getHealthService()).build().start();
        assertEquals(ServingStatus.SERVING, probe(""));
        var error = assertThrows(StatusRuntimeException.class, () -> probe("liveness"));
        assertEquals(Status.Code.NOT_FOUND, error.getStatus().getCode());
    }

    @Test
    void duringTheWarmUpItIsAliveButNotReady() throws IOException {
        var shop = InProcessServerBuilder.forName(address);
        server = HealthChecks.start(shop, health, () -> {
            assertEquals(ServingStatus.NOT_SERVING, probe(""));
            assertEquals(ServingStatus.SERVING, probe("liveness"));
        });
        assertEquals(ServingStatus.SERVING, probe(""));
    }

    @Test
    void theCallerCanReportThatItDrains() throws IOException {
        var shop = InProcessServerBuilder.forName(address);
        server = HealthChecks.start(shop, health, () -> {});
        health.setStatus("", ServingStatus.NOT_SERVING);
        assertEquals(ServingStatus.NOT_SERVING, probe(""));
        assertEquals(ServingStatus.SERVING, probe("liveness"));
    }

    @Test
    void aFailedWarmUpStopsTheServer() throws IOException {
        var shop = InProcessServerBuilder.forName(address);
        Runnable warmUp = () -> {
            throw new IllegalStateException("the database is down");
        };
        assertThrows(IllegalStateException.class,
                () -> HealthChecks.start(shop, health, warmUp));
        // This throws if the address is still taken.
        server = InProcessServerBuilder.forName(address).build().start();
    }

    private ServingStatus probe(String service) {
        ManagedChannel channel = InProcessChannelBuilder.forName(address).build();
        try {
            var request = HealthCheckRequest.newBuilder().setService(service).build();
            return HealthGrpc.newBlockingStub(channel).check(request).getStatus();
        } finally {
            channel.shutdownNow();
        }
    }
}
