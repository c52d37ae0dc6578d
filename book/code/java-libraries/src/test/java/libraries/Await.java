package libraries;

import java.util.concurrent.Callable;

/** Waits for a state that no latch announces. JUnit's timeout ends a wait that is in vain. */
final class Await {
    static void until(Callable<Boolean> condition) throws Exception {
        while (!condition.call()) {
            Thread.sleep(20);
        }
    }
}
