package libraries;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.EquivalentAddressGroup;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusOr;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.inprocess.InProcessSocketAddress;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.SocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;

/** Instances of a gRPC service in this process, and a name that resolves to all of them. */
final class Prices extends NameResolverProvider implements AutoCloseable {
    /** Answered as the test chooses. */
    static final MethodDescriptor<String, String> GET = method("Get");
    /** Answered at once, with the instance's name. */
    static final MethodDescriptor<String, String> NAME = method("Name");

    private final List<Server> servers = new ArrayList<>();
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final String scheme = "prices" + UUID.randomUUID();

    Prices() {
        NameResolverRegistry.getDefaultRegistry().register(this);
    }

    static ServerServiceDefinition service(String name, Consumer<StreamObserver<String>> get) {
        return ServerServiceDefinition.builder("shop.Prices")
                .addMethod(GET, ServerCalls.asyncUnaryCall((request, reply) -> get.accept(reply)))
                .addMethod(NAME, ServerCalls.asyncUnaryCall((request, to) -> answer(to, name)))
                .build();
    }

    static void answer(StreamObserver<String> reply, String text) {
        reply.onNext(text);
        reply.onCompleted();
    }

    static Future<String> get(Channel channel) {
        return ClientCalls.futureUnaryCall(channel.newCall(GET, CallOptions.DEFAULT), "");
    }

    static String name(Channel channel) {
        return ClientCalls.blockingUnaryCall(channel, NAME, CallOptions.DEFAULT, "");
    }

    Server start(String name, Consumer<StreamObserver<String>> get) throws IOException {
        Server server = InProcessServerBuilder.forName(scheme + name)
                .addService(service(name, get)).build().start();
        servers.add(server);
        return server;
    }

    ManagedChannel connect(Function<ManagedChannelBuilder<?>, ManagedChannel> build) {
        // Only the in-process transport has retries and hedging off by default.
        var builder = InProcessChannelBuilder.forTarget(scheme + ":///all").enableRetry();
        ManagedChannel channel = build.apply(builder);
        channels.add(channel);
        return channel;
    }

    /** Returns once every instance has answered, so that the balancer has them all. */
    void awaitAll(Channel channel) throws Exception {
        var seen = new HashSet<String>();
        Await.until(() -> seen.add(name(channel)) && seen.size() == servers.size());
    }

    @Override
    public NameResolver newNameResolver(URI target, NameResolver.Args args) {
        return new NameResolver() {
            @Override
            public String getServiceAuthority() {
                return "prices";
            }

            @Override
            public void start(Listener2 listener) {
                var addresses = servers.stream()
                        .map(server -> new EquivalentAddressGroup(server.getListenSockets().get(0)))
                        .toList();
                listener.onResult(ResolutionResult.newBuilder()
                        .setAddressesOrError(StatusOr.fromValue(addresses)).build());
            }

            @Override
            public void shutdown() {}
        };
    }

    @Override
    public Collection<Class<? extends SocketAddress>> getProducedSocketAddressTypes() {
        return List.of(InProcessSocketAddress.class);
    }

    @Override
    public String getDefaultScheme() {
        return scheme;
    }

    @Override
    protected boolean isAvailable() {
        return true;
    }

    @Override
    protected int priority() {
        return 0;
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        servers.forEach(Server::shutdownNow);
        NameResolverRegistry.getDefaultRegistry().deregister(this);
    }

    private static MethodDescriptor<String, String> method(String name) {
        var text = new MethodDescriptor.Marshaller<String>() {
            @Override
            public InputStream stream(String value) {
                return new ByteArrayInputStream(value.getBytes(UTF_8));
            }

            @Override
            public String parse(InputStream stream) {
                try {
                    return new String(stream.readAllBytes(), UTF_8);
                } catch (IOException error) {
                    throw new UncheckedIOException(error);
                }
            }
        };
        return MethodDescriptor.newBuilder(text, text)
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName("shop.Prices/" + name)
                .build();
    }
}
