package libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.temporal.activity.ActivityOptions;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowFailedException;
import io.temporal.client.WorkflowOptions;
import io.temporal.failure.ApplicationFailure;
import io.temporal.testing.TestWorkflowEnvironment;
import io.temporal.workflow.Workflow;
import io.temporal.workflow.WorkflowInterface;
import io.temporal.workflow.WorkflowMethod;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Public, because Temporal calls the nested types by reflection. */
public class OrderSagaTest {
    @WorkflowInterface
    public interface Order {
        @WorkflowMethod
        void place(boolean byDefault);
    }

    public static final class OrderWorkflow implements Order {
        @Override
        public void place(boolean byDefault) {
            if (byDefault) {
                var options = ActivityOptions.newBuilder()
                        .setStartToCloseTimeout(Duration.ofSeconds(30)).build();
                Workflow.newActivityStub(OrderSaga.Steps.class, options).bookCourier("book");
            } else {
                OrderSaga.place("book");
            }
        }
    }

    @AutoClose
    private final TestWorkflowEnvironment temporal = TestWorkflowEnvironment.newInstance();
    private final List<String> calls = new CopyOnWriteArrayList<>();
    private Order order;

    public final class Services implements OrderSaga.Steps {
        @Override
        public void charge(String order) {
            calls.add("charge");
        }

        @Override
        public void refund(String order) {
            calls.add("refund");
        }

        @Override
        public void takeFromStock(String order) {
            calls.add("take");
        }

        @Override
        public void returnToStock(String order) {
            calls.add("return");
        }

        @Override
        public void bookCourier(String order) {
            calls.add("book");
            throw ApplicationFailure.newFailure("fully booked", "Refused");
        }

        @Override
        public void cancelCourier(String order) {
            calls.add("cancel");
        }
    }

    @BeforeEach
    void startWorker() {
        var worker = temporal.newWorker("orders");
        worker.registerWorkflowImplementationTypes(OrderWorkflow.class);
        worker.registerActivitiesImplementations(new Services());
        temporal.start();
        order = temporal.getWorkflowClient().newWorkflowStub(Order.class,
                WorkflowOptions.newBuilder().setTaskQueue("orders").build());
    }

    @Test
    void byDefaultARefusalIsRetriedAgainAndAgain() throws Exception {
        WorkflowClient.start(order::place, true);
        Await.until(() -> {
            temporal.sleep(Duration.ofMinutes(5)); // skips the time
            return calls.size() > 10;
        });
    }

    @Test
    void aRefusalIsCompensatedInReverseOrder() {
        assertThrows(WorkflowFailedException.class, () -> order.place(false));
        assertEquals(List.of("charge", "take", "book", "cancel", "return", "refund"), calls);
    }
}
