package libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionOperations;
import org.springframework.transaction.support.TransactionTemplate;

class PaymentsTest {
    private final DataSource database = Servers.database("""
            CREATE TABLE payments (account int, key text, dollars int, PRIMARY KEY (account, key));
            CREATE TABLE accounts (id int, balance int CHECK (balance >= 0));
            INSERT INTO accounts VALUES (1, 0)""");
    private final JdbcClient db = JdbcClient.create(database);

    @Test
    void withAutoCommitTheRetryChargesNothing() {
        assertEquals(100, balanceAfterRetries(TransactionOperations.withoutTransaction()));
    }

    @Test
    void inATransactionTheRetriesChargeOnce() {
        var transaction = new TransactionTemplate(new JdbcTransactionManager(database));
        assertEquals(90, balanceAfterRetries(transaction));
    }

    @Test
    void anUnknownAccountIsAnErrorAndLeavesNoKey() {
        var transaction = new TransactionTemplate(new JdbcTransactionManager(database));
        var payments = new Payments(db, transaction);
        assertThrows(IllegalArgumentException.class, () -> payments.charge("k1", 2, 10));
        assertEquals(0, db.sql("SELECT count(*) FROM payments").query(Integer.class).single());
    }

    @Test
    void aKeyThatIsReusedForAnotherAmountIsRejected() {
        var transaction = new TransactionTemplate(new JdbcTransactionManager(database));
        var payments = new Payments(db, transaction);
        db.sql("UPDATE accounts SET balance = 100").update();
        payments.charge("k7", 1, 10);
        assertThrows(IllegalArgumentException.class, () -> payments.charge("k7", 1, 25));
        assertEquals(90, db.sql("SELECT balance FROM accounts").query(Integer.class).single());
    }

    private int balanceAfterRetries(TransactionOperations transaction) {
        var payments = new Payments(db, transaction);
        assertThrows(DataAccessException.class, () -> payments.charge("k1", 1, 10));
        db.sql("UPDATE accounts SET balance = 100").update();
        payments.charge("k1", 1, 10);
        payments.charge("k1", 1, 10);
        return db.sql("SELECT balance FROM accounts").query(Integer.class).single();
    }
}
