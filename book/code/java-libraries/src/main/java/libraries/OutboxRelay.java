package libraries;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.springframework.jdbc.core.simple.JdbcClient;

final class OutboxRelay {
    // send() only puts the event into a buffer, and reports a broker's failure through
    // its future. Without get(), the relay deletes events that Kafka never receives.
    static void publish(JdbcClient db, Producer<String, String> kafka)
            throws ExecutionException, InterruptedException {
        record Event(long id, String account, String body) {}
        var events = db.sql("SELECT id, account, body FROM outbox ORDER BY id LIMIT 100")
                .query(Event.class).list();
        for (Event event : events) {
            var message = new ProducerRecord<>("transfers", event.account(), event.body());
            // A crash before the DELETE repeats the event, which bank2 knows by its id.
            message.headers().add("id", Long.toString(event.id()).getBytes(UTF_8));
            kafka.send(message).get();
            db.sql("DELETE FROM outbox WHERE id = ?").param(event.id()).update();
        }
    }
}
