package libraries;

import java.time.Duration;
import org.redisson.api.RRateLimiter;
import org.redisson.api.RateType;
import org.redisson.api.RedissonClient;

final class RestartLimit {
    // The count is in Redis, so it survives a restart of the automation. Use trySetRate,
    // because setRate also resets the count. And use tryAcquire, because acquire waits,
    // and would restart the instance ten minutes after the symptom.
    static boolean restart(RedissonClient redis, Runnable restartInstance) {
        RRateLimiter restarts = redis.getRateLimiter("restarts:shop");
        restarts.trySetRate(RateType.OVERALL, 1, Duration.ofMinutes(10));
        if (!restarts.tryAcquire()) {
            return false; // one restart has not helped, so page a human
        }
        restartInstance.run();
        return true;
    }
}
