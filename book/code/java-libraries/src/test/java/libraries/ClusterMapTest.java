package libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

class ClusterMapTest {
    @Test
    void byDefaultTheMapStaysOldWithoutAnEvent(@TempDir Path folder) throws Exception {
        int[] ports = Processes.freePorts(2);
        var seeds = List.of(RedisURI.create("127.0.0.1", ports[0]));
        try (var servers = new Processes(folder)) {
            servers.startRedis(ports[0], "--cluster-enabled yes --cluster-port " + ports[1]
                    + " --cluster-announce-ip 127.0.0.1");
            try (var admin = new Jedis("127.0.0.1", ports[0], 60_000);
                    var byDefault = RedisClusterClient.create(seeds);
                    var careful = ClusterMap.forCarts(seeds)) {
                admin.clusterAddSlots(0, 1);
                byDefault.connect();
                careful.connect();
                assertNotNull(careful.getPartitions().getPartitionBySlot(0));

                admin.clusterDelSlots(0);
                Await.until(() -> careful.getPartitions().getPartitionBySlot(0) == null);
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
}
