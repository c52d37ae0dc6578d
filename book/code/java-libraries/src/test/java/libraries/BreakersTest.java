package libraries;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpServer;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreaker.State;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.NoSuchElementException;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BreakersTest {
    private final CircuitBreaker byDefault = CircuitBreaker.ofDefaults("default");

    @Test
    void slowCallsOpenItOnlyWithALowerThreshold() {
        Consumer<CircuitBreaker> slow = breaker -> breaker.onSuccess(2, SECONDS);
        assertEquals(State.CLOSED, after(200, slow, byDefault));
        assertEquals(State.OPEN, after(20, slow, Breakers.forReviews()));
    }

    @Test
    void byDefaultAllCallsMustTakeOverAMinute() {
        byDefault.onSuccess(60, SECONDS);
        assertEquals(State.CLOSED, after(99, breaker -> breaker.onSuccess(61, SECONDS), byDefault));
        assertEquals(State.OPEN, after(1, breaker -> breaker.onSuccess(61, SECONDS), byDefault));
    }

    @Test
    void unknownProductsOpenItOnlyByDefault() {
        Consumer<CircuitBreaker> unknown =
                breaker -> breaker.onError(0, SECONDS, new NoSuchElementException());
        assertEquals(State.CLOSED, after(99, unknown, byDefault));
        assertEquals(State.OPEN, after(1, unknown, byDefault));
        assertEquals(State.CLOSED, after(200, unknown, Breakers.forReviews()));
    }

    @Test
    void aSidecars503IsASuccessByDefault() throws Exception {
        var sidecar = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        sidecar.createContext("/", exchange -> {
            exchange.sendResponseHeaders(503, -1);
            exchange.close();
        });
        sidecar.start();
        try {
            var address = URI.create(Processes.url(sidecar.getAddress().getPort()));
            var response = HttpClient.newHttpClient().send(
                    HttpRequest.newBuilder(address).build(),
                    HttpResponse.BodyHandlers.discarding());
            Consumer<CircuitBreaker> call = breaker -> breaker.executeSupplier(() -> response);
            assertEquals(State.CLOSED, after(200, call, byDefault));
            assertEquals(State.OPEN, after(20, call, Breakers.behindSidecar()));
        } finally {
            sidecar.stop(0);
        }
    }

    private static State after(int calls, Consumer<CircuitBreaker> call, CircuitBreaker breaker) {
        IntStream.range(0, calls).forEach(index -> call.accept(breaker));
        return breaker.getState();
    }
}
