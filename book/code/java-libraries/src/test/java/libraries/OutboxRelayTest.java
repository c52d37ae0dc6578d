package libraries;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.apache.kafka.clients.producer.MockProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.simple.JdbcClient;

class OutboxRelayTest {
    @Test
    void anEventIsDeletedOnlyOnceKafkaHasConfirmedIt() throws Exception {
        var db = JdbcClient.create(Servers.database("""
                CREATE TABLE outbox (id bigint, account text, body text);
                INSERT INTO outbox VALUES (1, 'a1', '$30'), (2, 'a1', '$40')"""));
        var kafka = new MockProducer<>(false, null, new StringSerializer(), new StringSerializer());

        // Without get(), nothing is thrown although the event is lost.
        kafka.send(new ProducerRecord<>("transfers", "a1", "$20"));
        assertTrue(kafka.errorNext(new NotEnoughReplicasException()));

        var relay = new FutureTask<>(() -> {
            OutboxRelay.publish(db, kafka);
            return null;
        });
        new Thread(relay).start();
        Await.until(kafka::completeNext);
        Await.until(() -> kafka.errorNext(new NotEnoughReplicasException()));
        assertThrows(ExecutionException.class, relay::get);
        assertEquals(List.of(2), db.sql("SELECT id FROM outbox").query(Integer.class).list());
        assertArrayEquals(
                "1".getBytes(UTF_8), kafka.history().get(1).headers().lastHeader("id").value());
    }
}
