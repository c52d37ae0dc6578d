package libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import org.junit.jupiter.api.Test;

/** There is no Cassandra, so this checks only the effective settings. */
class QuorumsTest {
    @Test
    void theLevelIsLocalOneUnlessItIsSet() {
        try (var byDefault = DriverConfigLoader.programmaticBuilder().build();
                var careful = Quorums.config()) {
            assertEquals("LOCAL_ONE", level(byDefault, "default"));
            assertEquals("LOCAL_QUORUM", level(careful, "default"));
            assertEquals("LOCAL_ONE", level(careful, "may-be-stale"));
        }
    }

    private static String level(DriverConfigLoader loader, String profile) {
        return loader.getInitialConfig().getProfile(profile)
                .getString(DefaultDriverOption.REQUEST_CONSISTENCY);
    }
}
