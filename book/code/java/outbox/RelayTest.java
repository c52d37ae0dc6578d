package outbox;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A table and a broker. The call with the number {@code failAt} fails. */
public final class RelayTest implements Relay.Table, Relay.Broker {
    private final List<Relay.Event> rows = new ArrayList<>(List.of(
        new Relay.Event(1, "order-1", "a"), new Relay.Event(2, "order-1", "b")));
    private String published = "";
    private int calls;
    private int failAt;

    public List<Relay.Event> pending() {
        return List.copyOf(rows);
    }

    public void delete(long id) {
        if (++calls == failAt) {
            throw new IllegalStateException("crash");
        }
        rows.removeIf(row -> row.id() == id);
    }

    public CompletableFuture<Void> publish(Relay.Event event) {
        if (++calls == failAt) {
            return CompletableFuture.failedFuture(new IllegalStateException("timeout"));
        }
        published += event.payload();
        return CompletableFuture.completedFuture(null);
    }

    public static void main(String[] args) {
        var expected = List.of("ab", "ab", "aab", "ab", "abb");
        for (int failAt = 0; failAt < expected.size(); failAt++) {
            var world = new RelayTest();
            world.failAt = failAt;
            var relay = new Relay(world, world);
            try {
                relay.run();
            } catch (RuntimeException failure) {
                relay.run();
            }
            assert world.published.equals(expected.get(failAt)) && world.rows.isEmpty() : "call " + failAt + " fails";
        }
    }
}
