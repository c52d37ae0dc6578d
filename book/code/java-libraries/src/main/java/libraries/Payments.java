package libraries;

import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.support.TransactionOperations;

record Payments(JdbcClient db, TransactionOperations transaction) {
    // By default JDBC commits each statement alone. If the charge then fails, the key
    // stays, and the retry reports success for a payment that was never made.
    void charge(String key, int account, int dollars) {
        transaction.executeWithoutResult(status -> {
            int inserted = db.sql("""
                    INSERT INTO payments (account, key, dollars) VALUES (?, ?, ?)
                    ON CONFLICT (account, key) DO NOTHING""")
                    .params(account, key, dollars).update();
            if (inserted == 0) {
                int paid = db.sql("SELECT dollars FROM payments WHERE account = ? AND key = ?")
                        .params(account, key).query(Integer.class).single();
                if (paid != dollars) {
                    throw new IllegalArgumentException(key + " belongs to another payment");
                }
                return; // an earlier attempt has made this payment
            }
            int charged = db.sql("UPDATE accounts SET balance = balance - ? WHERE id = ?")
                    .params(dollars, account).update();
            if (charged == 0) { // no error in SQL, so throw to roll the key back
                throw new IllegalArgumentException("no account " + account);
            }
        });
    }
}
