package libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SheddingTest {
    private final CompletableFuture<Void> saleIsOver = new CompletableFuture<>();

    @AfterEach
    void endTheSale() {
        saleIsOver.complete(null);
    }

    @Test
    void aFixedThreadPoolQueuesEverything() {
        var workers = (ThreadPoolExecutor) Executors.newFixedThreadPool(10);
        IntStream.range(0, 1_000).forEach(index -> workers.execute(saleIsOver::join));
        assertEquals(990, workers.getQueue().size());
        workers.shutdown();
    }

    @Test
    void tenRunTwentyWaitAndTheRestAreRejected() {
        var search = new Shedding();
        var rejected = new AtomicInteger();
        IntStream.range(0, 1_000)
                .forEach(index -> search.submit(saleIsOver::join, rejected::incrementAndGet));
        assertEquals(970, rejected.get());
        search.stop();
    }
}
