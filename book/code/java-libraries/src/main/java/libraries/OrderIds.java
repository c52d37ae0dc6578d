package libraries;

import com.fasterxml.uuid.Generators;
import com.fasterxml.uuid.impl.TimeBasedEpochGenerator;
import java.time.InstantSource;
import java.util.UUID;

/** Makes UUIDv7s. Share one instance, because it keeps only its own IDs in order. */
final class OrderIds {
    private final TimeBasedEpochGenerator uuids = Generators.timeBasedEpochGenerator();
    private final InstantSource clock;
    private long latest;

    OrderIds(InstantSource clock) {
        this.clock = clock;
    }

    // generate() follows the clock when that steps back. Its IDs stay unique, thanks to
    // their random bits, but a new order sorts before older ones.
    synchronized UUID next() {
        latest = Math.max(latest, clock.millis());
        return uuids.construct(latest);
    }
}
