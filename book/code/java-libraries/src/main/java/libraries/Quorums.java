package libraries;

import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;

final class Quorums {
    // The default level is LOCAL_ONE, so a read may ask a replica that the write has not
    // reached. With LOCAL_QUORUM for both, they overlap within one data centre.
    // Pass the result to CqlSession.builder().withConfigLoader().
    static DriverConfigLoader config() {
        return DriverConfigLoader.programmaticBuilder()
                .withString(DefaultDriverOption.REQUEST_CONSISTENCY, "LOCAL_QUORUM")
                // A profile for statements that may return old data.
                .startProfile("may-be-stale")
                .withString(DefaultDriverOption.REQUEST_CONSISTENCY, "LOCAL_ONE")
                .endProfile()
                .build();
    }
}
