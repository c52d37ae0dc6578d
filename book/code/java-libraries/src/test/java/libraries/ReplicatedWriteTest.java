package libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.exceptions.JedisDataException;

class ReplicatedWriteTest {
    @Test
    void onlyWaitOnTheSameConnectionNoticesAMissingCopy(@TempDir Path folder) throws Exception {
        int[] ports = Processes.freePorts(3);
        try (var servers = new Processes(folder)) {
            servers.startRedis(ports[0], "--repl-diskless-sync-delay 0");
            String follow = "--replicaof 127.0.0.1 " + ports[0] + " --dbfilename ";
            servers.startRedis(ports[1], follow + "n2.rdb");
            Process n3 = servers.startRedis(ports[2], follow + "n3.rdb");
            try (var primary = connect(ports[0]);
                    var otherConnection = new Jedis("127.0.0.1", ports[0], 60_000);
                    var replica = connect(ports[1])) {
                otherConnection.ping();
                ReplicatedWrite.store(primary, "order:1", "book", Duration.ofSeconds(50));
                assertEquals("book", replica.get("order:1"));
                assertThrows(JedisDataException.class,
                        () -> ReplicatedWrite.store(replica, "order:2", "mug", Duration.ZERO));

                assertEquals(0, servers.start("kill -STOP " + n3.pid()).waitFor());
                assertEquals("OK", primary.set("order:2", "mug"));
                assertEquals(2, otherConnection.waitReplicas(2, 10_000));

                Duration brief = Duration.ofMillis(100);
                assertThrows(TimeoutException.class,
                        () -> ReplicatedWrite.store(primary, "order:3", "pen", brief));
                assertEquals("pen", primary.get("order:3"));
            }
        }
    }

    private static RedisClient connect(int port) {
        return RedisClient.builder()
                .hostAndPort("127.0.0.1", port)
                .clientConfig(DefaultJedisClientConfig.builder().timeoutMillis(60_000).build())
                .build();
    }
}
