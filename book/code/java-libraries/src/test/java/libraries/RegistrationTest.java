package libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class RegistrationTest {
    /** Reports how the first of a client's calls to end has ended. */
    private record FirstEnd(CompletableFuture<Status> status) implements ClientInterceptor {
        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(
                MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                public void start(Listener<R> listener, Metadata headers) {
                    super.start(new SimpleForwardingClientCallListener<>(listener) {
                        @Override
                        public void onClose(Status end, Metadata trailers) {
                            status.complete(end);
                            super.onClose(end, trailers);
                        }
                    }, headers);
                }
            };
        }
    }

    @Test
    void anAttemptThatReachesNoServerEndsItsCall() throws Exception {
        var key = ByteSequence.from(new byte[] {1});
        var end = new FirstEnd(new CompletableFuture<>());
        try (var silent = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
                var etcd = Client.builder().endpoints(Processes.url(silent.getLocalPort()))
                        .interceptor(end).build()) {
            var instance = new FutureTask<>(() -> {
                Registration.keep(etcd, key, key);
                return null;
            });
            new Thread(instance).start();
            try {
                assertEquals(Status.Code.DEADLINE_EXCEEDED, end.status().get().getCode());
            } finally {
                instance.cancel(true);
            }
        }
    }
}
