package breaker;

import java.util.OptionalLong;

/** Opens after failures in a row. All times are readings of System.nanoTime(). */
public final class Breaker {
    private final int limit;
    private final long rest;
    private int failures;
    private long openedAt;
    private boolean probing;
    private long epoch; // grows whenever the breaker opens

    public Breaker(int limit, long rest) {
        this.limit = limit;
        this.rest = rest;
    }

    /** A ticket for one call, or empty. End each ticket once, with record or cancel. */
    public synchronized OptionalLong allow(long now) {
        if (failures >= limit) {
            if (probing || now - openedAt < rest) {
                return OptionalLong.empty();
            }
            probing = true;
        }
        return OptionalLong.of(epoch);
    }

    public synchronized void record(long ticket, boolean ok, long now) {
        if (ticket != epoch) {
            return; // a call from before the breaker opened is no probe
        }
        probing = false;
        failures = ok ? 0 : failures + 1;
        if (failures >= limit) {
            openedAt = now;
            epoch++;
        }
    }

    /** For a call that its own caller gave up: neither good nor bad. A timeout is bad. */
    public synchronized void cancel(long ticket) {
        if (ticket == epoch) {
            probing = false; // if it was the probe, the next call takes its place
        }
    }
}
