package libraries;

import java.util.List;
import org.redisson.api.RLock;

final class Payout {
    // Pass no lease time: with one, Redisson does not extend the lock, and it can expire
    // during the job. Nor does Redisson stop a job that has lost its lock, so ask it.
    // This can still return true although the lock was lost during the last step.
    static boolean run(RLock lock, List<Runnable> steps) {
        // An interrupted tryLock() throws, but can still take the lock. join() waits it out.
        if (!lock.tryLockAsync().toCompletableFuture().join()) {
            return false; // the other worker is paying
        }
        try {
            for (Runnable step : steps) {
                if (!lock.isHeldByCurrentThread()) {
                    throw new IllegalStateException("the payout has lost its lock");
                }
                step.run();
            }
            return true;
        } finally {
            // Do not ask isHeldByCurrentThread() first. It throws after an interrupt, and
            // without unlock() the watchdog extends the lock until the process ends.
            try {
                lock.unlock();
            } catch (IllegalMonitorStateException lost) {
                // The lock is gone already.
            }
        }
    }
}
