package libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class ConnectionPoolTest {
    @Test
    void byDefaultARequestIsStillWaitingWhenOursHasFailed() throws Exception {
        var config = new HikariConfig();
        config.setJdbcUrl(Servers.jdbcUrl());
        config.setMaximumPoolSize(1);
        try (var byDefault = new HikariDataSource(config);
                var careful = ConnectionPool.open(Servers.jdbcUrl())) {
            assertEquals(30_000, byDefault.getConnectionTimeout());
            assertEquals(10_000, careful.getLeakDetectionThreshold());
            assertTrue(careful.getValidationTimeout() < careful.getConnectionTimeout());
            for (int taken = 0; taken < 5; taken++) {
                Await.until(() -> borrows(careful));
            }
            var only = byDefault.getConnection();
            var waiting = new FutureTask<>(byDefault::getConnection);
            new Thread(waiting).start();

            assertThrows(SQLTransientConnectionException.class, careful::getConnection);
            assertFalse(waiting.isDone());
            only.close();
            waiting.get().close();
        }
    }

    @Test
    void leakDetectionStaysOffBelowTwoSeconds() {
        var config = new HikariConfig();
        assertEquals(0, config.getLeakDetectionThreshold());
        config.setJdbcUrl(Servers.jdbcUrl());
        config.setLeakDetectionThreshold(1_999);
        config.validate();
        assertEquals(0, config.getLeakDetectionThreshold());
    }

    /** On a busy machine, opening or testing a connection can outlast the pool's timeouts. */
    private static boolean borrows(HikariDataSource pool) throws SQLException {
        try {
            return pool.getConnection() != null;
        } catch (SQLTransientConnectionException late) {
            return false;
        }
    }
}
