package libraries;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Server;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class GracefulShutdownTest {
    @AutoClose
    private final Prices prices = new Prices();
    @AutoClose("shutdownNow")
    private final ExecutorService hook = Executors.newSingleThreadExecutor();
    private final HealthStatusManager health = new HealthStatusManager();
    private final BlockingQueue<StreamObserver<String>> inFlight = new LinkedBlockingQueue<>();
    private Server server;
    private ManagedChannel channel;

    @BeforeEach
    void start() throws IOException {
        server = prices.start("old", inFlight::add);
        channel = prices.connect(ManagedChannelBuilder::build);
    }

    @Test
    void shutdownAloneRefusesNewCallsAndWaitsForNone() throws Exception {
        Future<String> call = Prices.get(channel);
        inFlight.take();
        server.shutdown();
        assertFalse(call.isDone());
        assertThrows(StatusRuntimeException.class, () -> Prices.name(channel));
    }

    @Test
    void itServesWhileItDrains() throws Exception {
        String address = InProcessServerBuilder.generateName();
        Server probed = InProcessServerBuilder.forName(address)
                .addService(health.getHealthService()).build().start();
        ManagedChannel probes = InProcessChannelBuilder.forName(address).build();
        stop(Duration.ofHours(1));
        Await.until(() -> HealthGrpc.newBlockingStub(probes)
                .check(HealthCheckRequest.getDefaultInstance())
                .getStatus() == ServingStatus.NOT_SERVING);
        assertEquals("old", Prices.name(channel));
        probes.shutdownNow();
        probed.shutdownNow();
    }

    @Test
    void itWaitsForTheCallsInFlight() throws Exception {
        Future<String> call = Prices.get(channel);
        StreamObserver<String> reply = inFlight.take();
        Future<?> stopped = stop(Duration.ZERO);
        Await.until(server::isShutdown);
        assertThrows(TimeoutException.class, () -> stopped.get(100, MILLISECONDS));
        Prices.answer(reply, "$10");
        assertEquals("$10", call.get());
        stopped.get();
    }

    private Future<?> stop(Duration drain) {
        return hook.submit(() -> {
            GracefulShutdown.stop(server, health, drain);
            return null;
        });
    }
}
