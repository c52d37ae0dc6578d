package libraries;

import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.TxnRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.util.concurrent.atomic.AtomicBoolean;

/** Holds back a client's first write to etcd, as a paused server would. */
final class LateWrite implements ClientInterceptor {
    private final AtomicBoolean holding = new AtomicBoolean();
    private volatile Object write;
    private volatile Runnable send;

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
            MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        if (!KVGrpc.SERVICE_NAME.equals(method.getServiceName()) || holding.getAndSet(true)) {
            return next.newCall(method, options);
        }
        return new ClientCall<>() {
            @Override
            public void sendMessage(Q message) {
                write = message;
                send = () -> ClientCalls.blockingUnaryCall(next, method, options, message);
            }

            @Override
            public void start(Listener<A> listener, Metadata headers) {}

            @Override
            public void request(int messages) {}

            @Override
            public void cancel(String reason, Throwable cause) {}

            @Override
            public void halfClose() {}
        };
    }

    void deliver() {
        try {
            send.run();
        } catch (StatusRuntimeException error) {
            // On a busy machine the write's lease may have expired by now.
            if (error.getStatus().getCode() != Status.Code.NOT_FOUND) {
                throw error;
            }
        }
    }

    long lease() {
        PutRequest put = write instanceof TxnRequest txn
                ? txn.getSuccess(0).getRequestPut()
                : (PutRequest) write;
        return put.getLease();
    }
}
