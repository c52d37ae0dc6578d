package libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** There is no broker, so this checks the effective settings, and their effect on a mock. */
class BillingTest {
    private final Map<String, Object> settings = Billing.consumerSettings("127.0.0.1:1");

    @Test
    void byDefaultANewGroupSkipsTheLogAndCommitsByTimer() {
        var bare = new HashMap<>(settings);
        bare.remove(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG);
        bare.remove(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG);
        var config = new ConsumerConfig(bare);
        assertEquals(3_000, firstOffset(config));
        assertTrue(config.getBoolean(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG));
    }

    @Test
    void billingStartsAtTheFirstOrder() {
        var config = new ConsumerConfig(settings);
        assertEquals(0, firstOffset(config));
        assertFalse(config.getBoolean(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG));
    }

    @Test
    void theProducersDefaultsAreSafe() {
        Map<String, Object> defaults = ProducerConfig.configDef().defaultValues();
        assertEquals("all", defaults.get(ProducerConfig.ACKS_CONFIG));
        assertEquals(true, defaults.get(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG));
    }

    private static long firstOffset(ConsumerConfig config) {
        var orders = new TopicPartition("orders", 0);
        String reset = config.getString(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG);
        try (var consumer = new MockConsumer<String, String>(reset)) {
            consumer.assign(List.of(orders));
            consumer.updateBeginningOffsets(Map.of(orders, 0L));
            consumer.updateEndOffsets(Map.of(orders, 3_000L));
            return consumer.position(orders);
        }
    }
}
