package libraries;

import org.springframework.amqp.core.MessageListener;
import org.springframework.amqp.rabbit.config.RetryInterceptorBuilder;
import org.springframework.amqp.rabbit.connection.ConnectionFactory;
import org.springframework.amqp.rabbit.listener.SimpleMessageListenerContainer;
import org.springframework.amqp.rabbit.retry.RejectAndDontRequeueRecoverer;

final class Shipments {
    // By default a message whose listener throws goes back into the queue. Retries alone
    // are worse: after the last one, the message is acknowledged and lost. The recoverer
    // rejects it instead, so give the queue a dead-letter exchange that receives it.
    static SimpleMessageListenerContainer worker(
            ConnectionFactory rabbit, MessageListener updateWarehouse) {
        var container = new SimpleMessageListenerContainer(rabbit);
        container.setQueueNames("shipments");
        container.setMessageListener(updateWarehouse);
        container.setAdviceChain(RetryInterceptorBuilder.stateless()
                .maxRetries(2) // after the first attempt
                .backOffOptions(100, 2, 1_000)
                .recoverer(new RejectAndDontRequeueRecoverer())
                .build());
        return container;
    }
}
