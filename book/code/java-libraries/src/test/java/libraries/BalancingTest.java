package libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Channel;
import io.grpc.ManagedChannelBuilder;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BalancingTest {
    @Test
    void oneInstanceGetsAllCallsUnlessThePolicyIsSet() throws Exception {
        try (var prices = new Prices()) {
            prices.start("a", reply -> {});
            prices.start("b", reply -> {});
            assertEquals(Map.of("a", 20L), shares(prices.connect(ManagedChannelBuilder::build)));

            var balanced = prices.connect(Balancing::toPrices);
            prices.awaitAll(balanced);
            assertEquals(Map.of("a", 10L, "b", 10L), shares(balanced));
        }
    }

    private static Map<String, Long> shares(Channel channel) {
        return Stream.generate(() -> Prices.name(channel)).limit(20)
                .collect(Collectors.groupingBy(name -> name, Collectors.counting()));
    }
}
