package outbox;

import java.util.List;
import java.util.concurrent.CompletableFuture;

public record Relay(Table table, Broker broker) {
    /**
     * Inserted in the transaction of its change. Every copy has the same id.
     * A broker partitions by the key, such as an order's id, and so keeps its events in order.
     */
    public record Event(long id, String key, String payload) {}

    public interface Table {
        /**
         * SELECT id, key, payload FROM outbox ORDER BY id LIMIT 100.
         * It has no "WHERE id > last": a smaller id may commit later.
         */
        List<Event> pending();

        void delete(long id);
    }

    public interface Broker {
        /** Completes when the broker has stored the event. */
        CompletableFuture<Void> publish(Event event);
    }

    /** Publishes one batch. Call it in a loop, from one process at a time. */
    public void run() {
        for (Event event : table.pending()) {
            // Without join, the row would be deleted while the event is in a buffer.
            broker.publish(event).join();
            // A crash here repeats the event. Deleting first would lose it.
            table.delete(event.id());
        }
    }
}
