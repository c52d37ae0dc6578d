package libraries;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;

final class ConnectionPool {
    // By default a request waits 30 s for a connection, long after its user has left.
    // Leak detection is off by default, and stays off for a threshold below 2 s.
    static HikariDataSource open(String jdbcUrl) {
        var config = new HikariConfig();
        config.setJdbcUrl(jdbcUrl);
        config.setMaximumPoolSize(5); // for each instance of the shop
        config.setConnectionTimeout(1_000); // all times are in milliseconds
        // That timeout does not end the test of an idle connection, by default up to 5 s.
        config.setValidationTimeout(500);
        config.setLeakDetectionThreshold(10_000);
        return new HikariDataSource(config);
    }
}
