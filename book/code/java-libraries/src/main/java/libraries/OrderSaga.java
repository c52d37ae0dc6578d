package libraries;

import io.temporal.activity.ActivityInterface;
import io.temporal.activity.ActivityOptions;
import io.temporal.common.RetryOptions;
import io.temporal.failure.ActivityFailure;
import io.temporal.workflow.Saga;
import io.temporal.workflow.Workflow;
import java.time.Duration;

/** A Temporal workflow. It is public because Temporal calls it by reflection. */
public final class OrderSaga {
    /**
     * Each call may be repeated. A compensation may come without its step, or before it,
     * so record the compensation, and refuse a step that arrives after it.
     */
    @ActivityInterface
    public interface Steps {
        void charge(String order);

        void refund(String order);

        void takeFromStock(String order);

        void returnToStock(String order);

        void bookCourier(String order);

        void cancelCourier(String order);
    }

    // By default Temporal retries a step for ever, even when the courier has refused, so
    // the refund never comes. Add each compensation before its step, because a step that
    // has failed may still have had its effect.
    static void place(String order) {
        // A step refuses by throwing ApplicationFailure.newFailure(reason, "Refused").
        var retries = RetryOptions.newBuilder().setDoNotRetry("Refused").build();
        Steps steps = Workflow.newActivityStub(Steps.class, ActivityOptions.newBuilder()
                .setStartToCloseTimeout(Duration.ofSeconds(30))
                .setRetryOptions(retries)
                .build());
        var saga = new Saga(new Saga.Options.Builder().build());
        try {
            saga.addCompensation(steps::refund, order);
            steps.charge(order);
            saga.addCompensation(steps::returnToStock, order);
            steps.takeFromStock(order);
            saga.addCompensation(steps::cancelCourier, order);
            steps.bookCourier(order);
        } catch (ActivityFailure failure) {
            // Detached, so that it also runs when the workflow has been cancelled.
            Workflow.newDetachedCancellationScope(saga::compensate).run();
            throw failure;
        }
    }
}
