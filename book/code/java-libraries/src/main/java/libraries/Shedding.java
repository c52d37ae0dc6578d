package libraries;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;

final class Shedding {
    // Executors.newFixedThreadPool has a queue without a bound, so it never rejects.
    // Ten workers answer 100 searches a second, so a queue of 20 is a wait of 200 ms.
    private final ExecutorService workers = new ThreadPoolExecutor(
            10, 10, 0, SECONDS, new ArrayBlockingQueue<>(20));

    void submit(Runnable search, Runnable answer503) {
        try {
            workers.execute(search);
        } catch (RejectedExecutionException full) {
            answer503.run();
        }
    }

    void stop() {
        workers.shutdown();
    }
}
