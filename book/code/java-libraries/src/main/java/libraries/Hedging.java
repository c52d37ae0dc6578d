package libraries;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.util.List;
import java.util.Map;

final class Hedging {
    // The default policy, pick_first, sends the copy of a late call to the same slow
    // instance. round_robin sends it to the next in turn, but other calls take turns
    // too, so that can be the same one. Hedge only methods that are safe to run twice.
    // There is no budget here, so if all instances are slow, their load doubles.
    static ManagedChannel toPrices(ManagedChannelBuilder<?> channel) {
        var hedging = Map.of(
                "maxAttempts", 2,
                "hedgingDelay", "0.05s",
                "nonFatalStatusCodes", List.of("UNAVAILABLE"));
        var getPrice = Map.of(
                "name", List.of(Map.of("service", "shop.Prices", "method", "Get")),
                "hedgingPolicy", hedging);
        return channel
                .defaultLoadBalancingPolicy("round_robin")
                .defaultServiceConfig(Map.of("methodConfig", List.of(getPrice)))
                .build();
    }
}
