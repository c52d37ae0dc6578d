package libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static redis.clients.jedis.Protocol.Command.CLUSTER;

import io.lettuce.core.RedisException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

class ClusterMapTest {
    @Test
    void theMapIsRefreshedWhileAServerIsFrozen(@TempDir Path folder) throws Exception {
        int[] ports = Processes.freePorts(4);
        var seeds = List.of(RedisURI.create("127.0.0.1", ports[0]));
        try (var servers = new Processes(folder)) {
            startNode(servers, ports[0], ports[1]);
            Process n2 = startNode(servers, ports[2], ports[3]);
            try (var admin = new Jedis("127.0.0.1", ports[0], 60_000);
                    var adminOfN2 = new Jedis("127.0.0.1", ports[2], 60_000);
                    var byDefault = RedisClusterClient.create(seeds);
                    var careful = ClusterMap.forCarts(seeds)) {
                admin.clusterAddSlots(0, 1);
                admin.sendCommand(CLUSTER, "MEET", "127.0.0.1", "" + ports[2], "" + ports[3]);
                Await.until(() -> admin.clusterNodes().lines()
                        .filter(node -> node.contains("master")).count() == 2);
                // A client may take its first map from either server.
                Await.until(() -> adminOfN2.clusterNodes().contains(" 0-1"));
                byDefault.connect();
                Await.until(() -> connects(careful));
                assertNotNull(careful.getPartitions().getPartitionBySlot(0));

                assertEquals(0, servers.start("kill -STOP " + n2.pid()).waitFor());
                admin.clusterDelSlots(0);
                // With the seeds' default timeout, a refresh would wait 60 s for n2.
                assertTimeout(Duration.ofSeconds(50), () -> Await.until(
                        () -> careful.getPartitions().getPartitionBySlot(0) == null));
                assertNotNull(byDefault.getPartitions().getPartitionBySlot(0));
            }
        }
    }

    @Test
    void byDefaultEveryEventRefreshesTheMapButNoTimer() {
        var options = ClusterClientOptions.create().getTopologyRefreshOptions();
        assertFalse(options.isPeriodicRefreshEnabled());
        assertEquals(EnumSet.allOf(ClusterTopologyRefreshOptions.RefreshTrigger.class),
                options.getAdaptiveRefreshTriggers());
    }

    private static Process startNode(Processes servers, int port, int bus) throws Exception {
        return servers.startRedis(port, "--cluster-enabled yes --cluster-port " + bus
                + " --cluster-announce-ip 127.0.0.1 --cluster-config-file " + port + ".conf");
    }

    /** On a busy machine, an attempt can take longer than the client's timeout. */
    private static boolean connects(RedisClusterClient client) {
        try {
            return client.connect().isOpen();
        } catch (RedisException late) {
            return false;
        }
    }
}
