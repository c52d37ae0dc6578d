package libraries;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.postgresql.ds.PGSimpleDataSource;
import org.springframework.jdbc.core.simple.JdbcClient;

/**
 * The PostgreSQL and Redis of demos/with. They listen on Unix sockets, which the Java clients
 * cannot use without native libraries, so each gets a port on loopback that forwards to it.
 */
final class Servers {
    private static final int POSTGRES = forward(
            variable("DATABASE_URL").replaceAll(".*host=(.*)&port=(\\d+)", "$1/.s.PGSQL.$2"));
    static final int REDIS = forward(variable("REDIS_URL").replace("unix://", ""));

    static String jdbcUrl() {
        // Without loginTimeout, the driver would take the pool's short timeout for it.
        return "jdbc:postgresql://127.0.0.1:" + POSTGRES
                + "/postgres?user=postgres&sslmode=disable&loginTimeout=60";
    }

    /** A new schema, in which the statements have run. */
    static PGSimpleDataSource database(String statements) {
        String schema = "test_" + UUID.randomUUID().toString().replace("-", "");
        var database = new PGSimpleDataSource();
        database.setUrl(jdbcUrl());
        database.setCurrentSchema(schema);
        JdbcClient.create(database).sql("CREATE SCHEMA " + schema + ";" + statements).update();
        return database;
    }

    private static String variable(String name) {
        return Objects.requireNonNull(System.getenv(name), "run under demos/with postgres,redis");
    }

    private static int forward(String socket) {
        try {
            var listener = ServerSocketChannel.open().bind(new InetSocketAddress("127.0.0.1", 0));
            inBackground(() -> {
                while (true) {
                    SocketChannel client = listener.accept();
                    client.setOption(StandardSocketOptions.TCP_NODELAY, true);
                    SocketChannel server = SocketChannel.open(UnixDomainSocketAddress.of(socket));
                    inBackground(() -> copy(client, server));
                    inBackground(() -> copy(server, client));
                }
            });
            return listener.socket().getLocalPort();
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        }
    }

    private static Void copy(SocketChannel from, SocketChannel to) throws IOException {
        try (from; to) {
            var buffer = ByteBuffer.allocate(8192);
            while (from.read(buffer.clear()) >= 0) {
                to.write(buffer.flip());
            }
        }
        return null;
    }

    private static void inBackground(Callable<Void> work) {
        var thread = new Thread(new FutureTask<>(work));
        thread.setDaemon(true);
        thread.start();
    }
}
