package timeout;

import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** When the caller gives up. All times are readings of System.nanoTime(). */
public record Deadline(long at) {
    /** Carries the milliseconds that are left: a duration needs no shared clock. */
    public static final String HEADER = "Timeout-Ms";

    /** Bounds a request by its caller's time, and by the server's own limit. */
    public static Deadline accept(String header, Duration limit, long now) {
        long left = limit.toNanos();
        if (header != null && header.matches("\\d{1,9}")) {
            left = Math.min(left, Duration.ofMillis(Long.parseLong(header)).toNanos());
        }
        return new Deadline(now + left);
    }

    /** Tells the next service what is left, and waits no longer for its whole answer. */
    public HttpResponse<String> send(HttpClient client, HttpRequest.Builder call, long now)
            throws TimeoutException, ExecutionException, InterruptedException {
        long left = Duration.ofNanos(at - now).toMillis();
        if (left <= 0) {
            throw new TimeoutException("no time left");
        }
        var request = call.setHeader(HEADER, Long.toString(left)).build();
        // Before Java 26, a request's own timeout ends when the headers arrive.
        var answer = client.sendAsync(request, BodyHandlers.ofString());
        try {
            return answer.get(left, TimeUnit.MILLISECONDS);
        } finally {
            answer.cancel(true); // aborts the exchange, unless it is complete
        }
    }
}
