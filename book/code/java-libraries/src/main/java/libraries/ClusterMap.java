package libraries;

import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import java.time.Duration;
import java.util.List;

final class ClusterMap {
    // By default Lettuce fetches a new map only after an event, such as MOVED or repeated
    // reconnects. A server that has gone silent causes neither, so refresh by time too.
    static RedisClusterClient forCarts(List<RedisURI> seeds) {
        var refresh = ClusterTopologyRefreshOptions.builder()
                .enablePeriodicRefresh(Duration.ofSeconds(5))
                .build();
        var client = RedisClusterClient.create(seeds);
        client.setOptions(ClusterClientOptions.builder()
                .topologyRefreshOptions(refresh)
                .build());
        return client;
    }
}
