package libraries;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;

final class Balancing {
    // The default policy, pick_first, sends every call to one instance, however many
    // addresses the name has. Build the channel for a name that lists all instances,
    // such as "dns:///prices-headless:50051", and share it among all calls.
    static ManagedChannel toPrices(ManagedChannelBuilder<?> channel) {
        return channel.defaultLoadBalancingPolicy("round_robin").build();
    }
}
