package libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Consumer;
import com.rabbitmq.client.Envelope;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.springframework.amqp.core.MessageListener;
import org.springframework.amqp.rabbit.config.RetryInterceptorBuilder;
import org.springframework.amqp.rabbit.connection.Connection;
import org.springframework.amqp.rabbit.connection.ConnectionFactory;
import org.springframework.amqp.rabbit.listener.SimpleMessageListenerContainer;

/** There is no broker. A fake channel delivers one message, and notes the container's verdict. */
class ShipmentsTest {
    private final CompletableFuture<String> verdict = new CompletableFuture<>();
    private final AtomicInteger attempts = new AtomicInteger();
    private final MessageListener failing = message -> {
        attempts.incrementAndGet();
        throw new IllegalArgumentException("bad address");
    };
    private final Channel channel = fake(Channel.class, (self, method, arguments) -> {
        switch (method.getName()) {
            case "basicConsume" -> {
                var consumer = (Consumer) arguments[arguments.length - 1];
                consumer.handleConsumeOk("w1");
                consumer.handleDelivery("w1", new Envelope(1, false, "", "shipments"),
                        new AMQP.BasicProperties(), new byte[0]);
                return "w1";
            }
            case "basicAck" -> verdict.complete("acknowledged");
            case "basicNack", "basicReject" -> verdict.complete(
                    (boolean) arguments[arguments.length - 1] ? "requeued" : "rejected");
            default -> { }
        }
        return null;
    });
    private final Connection connection = fake(Connection.class,
            (self, method, arguments) -> method.getName().equals("createChannel") ? channel : null);
    private final ConnectionFactory rabbit = fake(ConnectionFactory.class,
            (self, method, arguments) ->
                    method.getName().equals("createConnection") ? connection : null);

    @Test
    void byDefaultABadMessageComesBack() throws Exception {
        assertEquals("requeued", run(plain()));
    }

    @Test
    void retriesAloneLoseIt() throws Exception {
        var container = plain();
        container.setAdviceChain(RetryInterceptorBuilder.stateless().maxRetries(1).build());
        assertEquals("acknowledged", run(container));
    }

    @Test
    void itIsRejectedAfterThreeAttempts() throws Exception {
        assertEquals("rejected", run(Shipments.worker(rabbit, failing)));
        assertEquals(3, attempts.get());
    }

    private SimpleMessageListenerContainer plain() {
        var container = new SimpleMessageListenerContainer(rabbit);
        container.setQueueNames("shipments");
        container.setMessageListener(failing);
        return container;
    }

    private String run(SimpleMessageListenerContainer container) throws Exception {
        container.setShutdownTimeout(0);
        container.setReceiveTimeout(50);
        container.start();
        try {
            return verdict.get();
        } finally {
            container.stop();
        }
    }

    /** Answers the methods that the container calls only for its bookkeeping. */
    private static <T> T fake(Class<T> type, InvocationHandler handler) {
        InvocationHandler all = (self, method, arguments) -> switch (method.getName()) {
            case "hashCode", "getChannelNumber", "getPort" -> 1;
            case "equals" -> self == arguments[0];
            case "isOpen" -> true;
            case "isPublisherConfirms", "isPublisherReturns", "isSimplePublisherConfirms" -> false;
            default -> handler.invoke(self, method, arguments);
        };
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, all));
    }
}
