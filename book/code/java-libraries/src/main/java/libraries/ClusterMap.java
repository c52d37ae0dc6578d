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
        // A refresh waits for every server, even a silent one, until the seeds' timeout.
        // That is 60 s by default, and is also the timeout of each command.
        var withTimeout = seeds.stream()
                .map(seed -> RedisURI.builder(seed).withTimeout(Duration.ofSeconds(2)).build())
                .toList();
        var client = RedisClusterClient.create(withTimeout);
        client.setOptions(ClusterClientOptions.builder()
                .topologyRefreshOptions(refresh)
                .build());
        return client;
    }
}
