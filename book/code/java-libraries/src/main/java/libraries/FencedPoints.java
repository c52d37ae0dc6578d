package libraries;

import java.util.function.IntUnaryOperator;
import org.redisson.api.RFencedLock;
import org.springframework.jdbc.core.simple.JdbcClient;

final class FencedPoints {
    // Redisson only hands out the token. Unless the storage checks it, a holder whose
    // lease has expired still overwrites the next holder's points.
    static boolean update(
            RFencedLock lock, JdbcClient db, int id, IntUnaryOperator change) {
        // An interrupted lockAndGetToken() throws, but can still take the lock and
        // keep it. join() waits through an interrupt.
        long token = lock.lockAndGetTokenAsync().toCompletableFuture().join();
        try {
            // The read stores the token, which shuts out all earlier holders. It refuses
            // an equal token, which Redis hands out again if it has lost an increment.
            var points = db.sql("""
                    UPDATE customers SET token = ? WHERE id = ? AND token < ?
                    RETURNING points""")
                    .params(token, id, token).query(Integer.class).optional();
            return points.isPresent() && db
                    .sql("UPDATE customers SET points = ? WHERE id = ? AND token = ?")
                    .params(change.applyAsInt(points.get()), id, token).update() == 1;
        } finally {
            // Do not ask isHeldByCurrentThread() first. It throws after an interrupt, and
            // without unlock() the watchdog extends the lock until the process ends.
            try {
                // An earlier attempt that timed out may have left this thread a second
                // hold, which each update would extend. So free all, even your caller's.
                do {
                    lock.unlock();
                } while (lock.isHeldByCurrentThread());
            } catch (IllegalMonitorStateException lost) {
                // The lock is gone already.
            }
        }
    }
}
