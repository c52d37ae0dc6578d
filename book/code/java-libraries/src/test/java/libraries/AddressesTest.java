package libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;

import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.simple.JdbcClient;

class AddressesTest {
    @Test
    void aReadOnlyTransactionSeesTheLaggingReplica() {
        DataSource routed = Addresses.route(withAddress("new"), withAddress("old"));
        assertEquals("old", Addresses.read(routed, 1, false));
        assertEquals("new", Addresses.read(routed, 1, true));
        assertEquals("new", JdbcClient.create(routed)
                .sql("SELECT address FROM customers").query(String.class).single());
    }

    private static DataSource withAddress(String address) {
        return Servers.database(
                "CREATE TABLE customers AS SELECT 1 AS id, '" + address + "' AS address");
    }
}
