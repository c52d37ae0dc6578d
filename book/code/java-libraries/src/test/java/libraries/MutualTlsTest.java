package libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerCredentials;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.TlsServerCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MutualTlsTest {
    @TempDir
    private Path folder;
    @AutoClose("shutdownNow")
    private Server server;

    @BeforeEach
    void issueCertificates() throws Exception {
        issue("payments");
        issue("orders");
    }

    @Test
    void byDefaultAnybodyMayCallAndARenewalIsMissed() throws Exception {
        start(TlsServerCredentials.newBuilder()
                .keyManager(file("payments.pem"), file("payments.key"))
                .trustManager(file("orders.pem"))
                .build());
        assertEquals("payments", call(anonymous()));
        issue("payments");
        assertThrows(StatusRuntimeException.class, () -> call(as("orders")));
    }

    @Test
    void itDemandsATrustedCertificateAndLoadsARenewedOne() throws Exception {
        Runnable reload = startReloading();
        assertEquals("payments", call(as("orders")));
        assertThrows(StatusRuntimeException.class, () -> call(anonymous()));
        issue("images");
        assertThrows(StatusRuntimeException.class, () -> call(as("images")));

        issue("payments");
        issue("orders");
        reload.run();
        assertEquals("payments", call(as("orders")));
    }

    @Test
    void aRenewalCanBeMissedUntilTheKeysFileChangesToo() throws Exception {
        Runnable reload = startReloading();
        // gRPC 1.85 misses the renewal if the two old files were written at the same time.
        long before = file("payments.key").lastModified();
        file("payments.pem").setLastModified(before);
        reload.run(); // the first run always loads the files
        issue("payments");
        file("payments.key").setLastModified(before); // as if the renewal had kept the key
        reload.run();
        assertThrows(StatusRuntimeException.class, () -> call(as("orders")));

        file("payments.key").setLastModified(before + 60_000);
        reload.run();
        assertEquals("payments", call(as("orders")));
    }

    @Test
    void aResumedSessionOutlivesTheCallersRoot() throws Exception {
        Runnable reload = startReloading();
        TlsChannelCredentials.Builder old = as("orders");
        ManagedChannel channel = NettyChannelBuilder
                .forAddress(server.getListenSockets().get(0), old.build()).build();
        try {
            assertEquals("payments", Prices.name(channel));
            issue("orders");
            reload.run();
            assertThrows(StatusRuntimeException.class, () -> call(old));

            channel.enterIdle(); // drops the connection, but keeps the TLS session
            assertEquals("payments", Prices.name(channel));
        } finally {
            channel.shutdownNow();
        }
    }

    /** Starts the server, and returns what its timer would run every minute. */
    private Runnable startReloading() throws Exception {
        var reloads = new ArrayList<Runnable>();
        var timer = new ScheduledThreadPoolExecutor(0) {
            @Override
            public ScheduledFuture<?> scheduleWithFixedDelay(
                    Runnable reload, long first, long period, TimeUnit unit) {
                reloads.add(reload);
                return null;
            }
        };
        start(MutualTls.forPayments(
                file("payments.pem"), file("payments.key"), file("orders.pem"), timer));
        return () -> reloads.forEach(Runnable::run);
    }

    /** Each certificate is its own root, so a caller trusts only the latest one. */
    private void issue(String name) throws Exception {
        try (var processes = new Processes(folder)) {
            assertEquals(0, processes.start("openssl req -x509 -nodes -days 1 -newkey ec"
                    + " -pkeyopt ec_paramgen_curve:prime256v1 -subj /CN=" + name
                    + " -addext subjectAltName=IP:127.0.0.1"
                    + " -keyout " + name + ".key -out " + name + ".pem").waitFor());
        }
    }

    private void start(ServerCredentials credentials) throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0), credentials)
                .addService(Prices.service("payments", reply -> {})).build().start();
    }

    private TlsChannelCredentials.Builder anonymous() throws IOException {
        return TlsChannelCredentials.newBuilder().trustManager(file("payments.pem"));
    }

    private TlsChannelCredentials.Builder as(String name) throws IOException {
        return anonymous().keyManager(file(name + ".pem"), file(name + ".key"));
    }

    private String call(TlsChannelCredentials.Builder credentials) {
        ManagedChannel channel = NettyChannelBuilder
                .forAddress(server.getListenSockets().get(0), credentials.build()).build();
        try {
            return Prices.name(channel);
        } finally {
            channel.shutdownNow();
        }
    }

    private File file(String name) {
        return folder.resolve(name).toFile();
    }
}
