package libraries;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.api.KVGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class PriceReadsTest {
    private static final class Deadline implements ClientInterceptor {
        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(
                MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            // Watches, renewals and campaigns are meant to last.
            boolean isKv = KVGrpc.SERVICE_NAME.equals(method.getServiceName());
            return next.newCall(
                    method, isKv ? options.withDeadlineAfter(100, MILLISECONDS) : options);
        }
    }

    @Test
    void onlyADeadlineEndsACallThatReachesNoServer() throws Exception {
        var key = ByteSequence.from(new byte[] {1});
        try (var silent = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"))) {
            String url = Processes.url(silent.getLocalPort());
            try (var plain = Client.builder().endpoints(url).build();
                    var timed = Client.builder().endpoints(url)
                            .interceptor(new Deadline()).build()) {
                var kept = plain.getKVClient().get(key);
                var ended = timed.getKVClient().get(key);
                var error = assertThrows(ExecutionException.class, ended::get);
                assertEquals(Status.Code.DEADLINE_EXCEEDED, Status.fromThrowable(error).getCode());
                assertThrows(TimeoutException.class, () -> kept.get(100, MILLISECONDS));
            }
        }
    }
}
