package libraries;

import java.time.Duration;
import java.util.concurrent.TimeoutException;
import redis.clients.jedis.AbstractPipeline;
import redis.clients.jedis.Response;
import redis.clients.jedis.UnifiedJedis;

final class ReplicatedWrite {
    // SET returns before any replica has the order. WAIT covers only the writes of its
    // own connection, so a pipeline keeps both on one. After its timeout, WAIT throws
    // nothing and only returns a smaller number. Keep that timeout below the socket's,
    // which is 2 s by default, and above 0, which means for ever.
    static void store(UnifiedJedis redis, String key, String order, Duration timeout)
            throws TimeoutException {
        try (AbstractPipeline pipeline = redis.pipelined()) {
            Response<String> written = pipeline.set(key, order);
            Response<Long> replicas = pipeline.waitReplicas(key, 2, timeout.toMillis());
            pipeline.sync();
            written.get(); // throws if SET has failed, as with READONLY after a failover
            if (replicas.get() < 2) {
                throw new TimeoutException("a failover may keep or lose " + key);
            }
        }
    }
}
