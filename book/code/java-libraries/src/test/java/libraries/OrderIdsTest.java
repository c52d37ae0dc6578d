package libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.fasterxml.uuid.Generators;
import com.fasterxml.uuid.UUIDClock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class OrderIdsTest {
    private long now = 1_500;

    @Test
    void byDefaultAStepBackBreaksTheOrder() {
        var generator = Generators.timeBasedEpochGenerator(null, new UUIDClock() {
            @Override
            public long currentTimeMillis() {
                return now;
            }
        });
        List<String> ids = acrossAStepBack(generator::generate);
        assertEquals(ids.size(), Set.copyOf(ids).size());
        assertNotEquals(ids.stream().sorted().toList(), ids);
    }

    @Test
    void idsAscendAcrossAStepBack() {
        List<String> ids = acrossAStepBack(new OrderIds(() -> Instant.ofEpochMilli(now))::next);
        assertEquals(ids.stream().distinct().sorted().toList(), ids);
    }

    private List<String> acrossAStepBack(Supplier<UUID> next) {
        var ids = new ArrayList<String>();
        for (long time : new long[] {1_500, 2_000, 1_500, 1_500, 2_000, 2_001}) {
            now = time;
            ids.add(next.get().toString());
        }
        return ids;
    }
}
