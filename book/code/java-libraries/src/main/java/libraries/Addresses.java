package libraries;

import javax.sql.DataSource;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

final class Addresses {
    static DataSource route(DataSource primary, DataSource replica) {
        var routed = new LazyConnectionDataSourceProxy(primary);
        routed.setReadOnlyDataSource(replica);
        return routed;
    }

    // Only a read-only transaction goes to the replica, and it goes there however far
    // the replica lags. So a customer who has just saved needs one that is not read-only.
    // Inside an outer read-only transaction, this joins it and still reads the replica.
    static String read(DataSource routed, int customer, boolean hasJustSaved) {
        var transaction = new TransactionTemplate(new JdbcTransactionManager(routed));
        transaction.setReadOnly(!hasJustSaved);
        return transaction.execute(status -> JdbcClient.create(routed)
                .sql("SELECT address FROM customers WHERE id = ?")
                .param(customer).query(String.class).single());
    }
}
