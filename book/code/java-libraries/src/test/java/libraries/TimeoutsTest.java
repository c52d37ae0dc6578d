package libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.github.resilience4j.timelimiter.TimeLimiter;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class TimeoutsTest {
    @AutoClose("shutdownNow")
    private final ExecutorService worker = Executors.newSingleThreadExecutor();
    private final BlockingQueue<String> reviews = new LinkedBlockingQueue<>();

    @Test
    void aTaskOfSupplyAsyncKeepsItsWorker() throws Exception {
        var started = new CountDownLatch(1);
        var task = new FutureTask<>(() -> {
            started.countDown();
            return reviews.take();
        });
        var future = CompletableFuture.supplyAsync(() -> {
            task.run();
            return "late";
        }, worker);
        started.await();
        var limiter = TimeLimiter.ofDefaults();
        assertEquals(Duration.ofSeconds(1), limiter.getTimeLimiterConfig().getTimeoutDuration());
        assertThrows(TimeoutException.class, () -> limiter.executeFutureSupplier(() -> future));
        reviews.add("still waiting");
        assertEquals("still waiting", task.get());
    }

    @Test
    void aSubmittedTaskGivesItsWorkerBack() throws Exception {
        assertEquals(Optional.empty(), Timeouts.reviews(worker, reviews::take));
        assertEquals("free", worker.submit(() -> "free").get());
    }

    @Test
    void itGivesItsWorkerBackWhenTheCallerIsInterrupted() throws Exception {
        Thread.currentThread().interrupt();
        assertThrows(InterruptedException.class,
                () -> Timeouts.reviews(worker, reviews::take));
        assertEquals("free", worker.submit(() -> "free").get());
    }
}
