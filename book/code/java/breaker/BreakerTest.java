package breaker;

public final class BreakerTest {
    private static boolean call(Breaker breaker, boolean ok, long now) {
        var ticket = breaker.allow(now);
        ticket.ifPresent(epoch -> breaker.record(epoch, ok, now));
        return ticket.isPresent();
    }

    public static void main(String[] args) {
        var breaker = new Breaker(2, 100);
        long late = breaker.allow(0).orElseThrow();
        for (boolean ok : new boolean[] {false, true, false, false}) {
            assert call(breaker, ok, 0) : "only failures in a row open it";
        }
        breaker.record(late, true, 1);
        assert !call(breaker, true, 99) : "a late success does not close it";
        assert call(breaker, false, 100) && !call(breaker, true, 199) : "a failed probe opens it";
        long probe = breaker.allow(200).orElseThrow();
        assert !call(breaker, true, 200) : "one probe at a time";
        breaker.record(probe, true, 201);
        assert call(breaker, false, 201) && call(breaker, true, 201) : "a good probe closes it";
        cancelledCallsDoNotCount();
    }

    private static void cancelledCallsDoNotCount() {
        var breaker = new Breaker(2, 100);
        long late = breaker.allow(0).orElseThrow();
        call(breaker, false, 0);
        breaker.cancel(breaker.allow(0).orElseThrow());
        assert call(breaker, false, 0) : "a cancelled call is no failure";
        assert !call(breaker, true, 99) : "a cancelled call does not end a streak";
        breaker.cancel(breaker.allow(100).orElseThrow());
        assert breaker.allow(100).isPresent() : "the next call replaces a cancelled probe";
        breaker.cancel(late);
        assert !call(breaker, true, 100) : "a late cancellation admits no second probe";
    }
}
