package libraries;

import io.github.resilience4j.timelimiter.TimeLimiter;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;

final class Timeouts {
    // After the timeout, TimeLimiter cancels the future. That interrupts a task of
    // submit(), but not one of CompletableFuture.supplyAsync(), which keeps its worker.
    // The call itself must react to the interrupt, or have a timeout of its own.
    static Optional<String> reviews(ExecutorService workers, Callable<String> fetch)
            throws Exception {
        var limiter = TimeLimiter.of(Duration.ofMillis(200)); // the default is 1 s
        Future<String> call = workers.submit(fetch);
        try {
            return Optional.of(limiter.executeFutureSupplier(() -> call));
        } catch (TimeoutException late) {
            return Optional.empty(); // show the page without reviews
        } catch (InterruptedException stopped) {
            call.cancel(true); // TimeLimiter would leave it running, with no limit
            throw stopped;
        }
    }
}
