package libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HedgingTest {
    @AutoClose
    private final Prices prices = new Prices();
    private final CountDownLatch twoCallsAtSlow = new CountDownLatch(2);

    @BeforeEach
    void startOneSlowAndOneFastInstance() throws IOException {
        prices.start("slow", reply -> twoCallsAtSlow.countDown());
        prices.start("fast", reply -> Prices.answer(reply, "fast"));
    }

    @Test
    void pickFirstSendsTheCopyToTheSlowInstanceToo() throws Exception {
        var channel = prices.connect(builder -> {
            Hedging.toPrices(builder).shutdownNow(); // leaves its hedging policy in the builder
            return builder.defaultLoadBalancingPolicy("pick_first").build();
        });
        Future<String> price = Prices.get(channel);
        twoCallsAtSlow.await();
        assertFalse(price.isDone());
    }

    @Test
    void theFastInstanceAnswersEveryCall() throws Exception {
        var channel = prices.connect(Hedging::toPrices);
        prices.awaitAll(channel);
        while (twoCallsAtSlow.getCount() > 0) {
            assertEquals("fast", Prices.get(channel).get());
        }
    }
}
