package libraries;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.redisson.Redisson;
import org.redisson.api.RFencedLock;
import org.redisson.api.RLock;
import org.redisson.api.RRateLimiter;
import org.redisson.api.RateType;
import org.redisson.api.RedissonClient;
import org.redisson.api.ratelimiter.RateLimiterArgs;
import org.redisson.config.Config;
import org.springframework.jdbc.core.simple.JdbcClient;

/** The snippets that use Redisson, with one client for all. */
class RedissonTest {
    private static final long WATCHDOG_MS = 9_000;

    @AutoClose("shutdown")
    private static RedissonClient redis;

    @BeforeAll
    static void connect() {
        var config = new Config();
        assertEquals(30_000, config.getLockWatchdogTimeout());
        config.setLockWatchdogTimeout(WATCHDOG_MS);
        config.useSingleServer().setAddress("redis://127.0.0.1:" + Servers.REDIS)
                .setConnectionMinimumIdleSize(1).setTimeout(60_000);
        redis = Redisson.create(config);
    }

    @Test
    void oneRestartIsAllowedUntilSetRateResetsTheCount() {
        var restarts = new AtomicInteger();
        assertTrue(RestartLimit.restart(redis, restarts::incrementAndGet));
        assertFalse(RestartLimit.restart(redis, restarts::incrementAndGet));
        assertEquals(1, restarts.get());

        RRateLimiter limiter = redis.getRateLimiter("restarts:shop");
        limiter.setRate(RateLimiterArgs.of(RateType.OVERALL, 1, Duration.ofMinutes(10)));
        assertTrue(limiter.tryAcquire());
        var waiting = limiter.acquireAsync();
        assertThrows(TimeoutException.class, () -> waiting.get(100, MILLISECONDS));
    }

    @Test
    void aLockWithALeaseTimeExpiresDuringTheJob() throws Exception {
        RLock lock = redis.getLock("leased");
        lock.lock(300, MILLISECONDS);
        Await.until(() -> inOtherThread(lock::tryLock));
    }

    @Test
    void thePayoutsLockIsExtended() {
        RLock lock = redis.getLock("extended");
        Runnable longStep = () -> assertDoesNotThrow(() -> {
            var key = redis.getBucket("extended");
            long expiry = key.getExpireTime();
            Await.until(() -> key.getExpireTime() > expiry);
            assertFalse(inOtherThread(() -> Payout.run(lock, List.of())));
        });
        assertTrue(Payout.run(lock, List.of(longStep)));
        assertFalse(lock.isLocked());
    }

    @Test
    void thePayoutStopsOnceItsKeyIsGone() {
        var done = new ArrayList<String>();
        Runnable failover = () -> {
            redis.getKeys().delete("lost");
            done.add("first");
        };
        assertThrows(IllegalStateException.class, () -> Payout.run(
                redis.getLock("lost"), List.of(failover, () -> done.add("second"))));
        assertEquals(List.of("first"), done);
    }

    @Test
    void anInterruptedPayoutFreesItsLock() throws Exception {
        RLock lock = redis.getLock("interrupted");
        Runnable cancelled = () -> Thread.currentThread().interrupt();
        assertFreedAfter(lock, () -> Payout.run(lock, List.of(cancelled)));
    }

    @Test
    void aPayoutThatIsInterruptedWhileItLocksFreesItsLock() throws Exception {
        // A fenced lock has the same tryLock(), and its token shows that Redis has granted it.
        RFencedLock lock = redis.getFencedLock("interrupted early");
        var worker = new Thread(new FutureTask<>(() -> {
            Thread.currentThread().interrupt();
            return Payout.run(lock, List.of());
        }));
        worker.start();
        Await.until(() -> redis.getKeys().countExists(
                "redisson_lock_token:{interrupted early}") == 1);
        Await.until(() -> !lock.isLocked());
    }

    @Test
    void anInterruptedUpdateFreesItsLock() throws Exception {
        RFencedLock lock = redis.getFencedLock("points:3");
        JdbcClient db = customers();
        assertFreedAfter(lock, () -> FencedPoints.update(lock, db, 1, points -> {
            Thread.currentThread().interrupt();
            throw new CancellationException();
        }));
    }

    @Test
    void anUpdateWaitsForItsLockThroughAnInterruptAndFreesIt() throws Exception {
        RFencedLock lock = redis.getFencedLock("points:5");
        JdbcClient db = customers();
        long first = lock.lockAndGetToken();
        var worker = new Thread(new FutureTask<>(() -> {
            Thread.currentThread().interrupt();
            return FencedPoints.update(lock, db, 1, points -> points + 1);
        }));
        worker.start();
        Await.until(() -> worker.getState() == Thread.State.WAITING || !worker.isAlive());
        lock.unlock();
        worker.join();
        // A worker that gives up cannot know whether Redis has just granted it the lock.
        assertTrue(lock.getToken() > first);
        Await.until(() -> !lock.isLocked());
    }

    @Test
    void anUpdateAlsoFreesTheHoldOfAnAttemptThatTimedOut() {
        RFencedLock lock = redis.getFencedLock("points:6");
        JdbcClient db = customers();
        lock.lockAndGetToken(); // as if Redis had granted it after the client's timeout
        assertTrue(FencedPoints.update(lock, db, 1, points -> points + 1));
        assertFalse(lock.isLocked());
    }

    @Test
    void onlyTheStorageStopsAFormerHolder() {
        JdbcClient db = customers();
        RFencedLock lock = redis.getFencedLock("points:1");
        assertFalse(FencedPoints.update(lock, db, 1, points -> {
            lock.forceUnlock(); // as if the lease had expired during a pause
            assertTrue(inOtherThread(() -> FencedPoints.update(lock, db, 1, old -> old + 10)));
            return points + 1;
        }));
        assertEquals(10, db.sql("SELECT points FROM customers").query(Integer.class).single());
    }

    @Test
    void ofTwoHoldersWithTheSameTokenOnlyOneWrites() {
        JdbcClient db = customers();
        RFencedLock lock = redis.getFencedLock("points:4");
        assertTrue(FencedPoints.update(lock, db, 1, points -> {
            // As if a failover had lost the lock and its counter.
            assertEquals(2, redis.getKeys().delete("points:4", "redisson_lock_token:{points:4}"));
            assertFalse(inOtherThread(() -> FencedPoints.update(lock, db, 1, old -> old + 10)));
            return points + 1;
        }));
        assertTrue(FencedPoints.update(lock, db, 1, old -> old + 10));
        assertEquals(11, db.sql("SELECT points FROM customers").query(Integer.class).single());
    }

    @Test
    void aFormerHolderIsNotInterruptedAndHasTheSmallerToken() {
        RFencedLock lock = redis.getFencedLock("points:2");
        // Not lockAndGetToken(lease, unit), which ignores its lease time in Redisson 4.8.
        long former = lock.tryLockAndGetToken(0, 300, MILLISECONDS);
        assertTrue(inOtherThread(() -> redis.getFencedLock("points:2").lockAndGetToken() > former));
        assertFalse(Thread.interrupted());
    }

    private static JdbcClient customers() {
        return JdbcClient.create(Servers.database("""
                CREATE TABLE customers (id int, points int, token bigint);
                INSERT INTO customers VALUES (1, 0, 0)"""));
    }

    /** The job may throw or not, because Redis may answer before Redisson sees the interrupt. */
    private static void assertFreedAfter(RLock lock, Runnable job) throws Exception {
        var worker = new Thread(new FutureTask<>(job, null));
        worker.start();
        worker.join();
        Await.until(() -> !lock.isLocked());
    }

    /** A lock belongs to a thread, so another thread plays the other worker. */
    private static boolean inOtherThread(Supplier<Boolean> work) {
        return CompletableFuture.supplyAsync(work, task -> new Thread(task).start()).join();
    }
}
