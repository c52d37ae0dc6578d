package libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.arjuna.ats.arjuna.recovery.RecoveryManager;
import com.arjuna.ats.jta.TransactionManager;
import com.arjuna.ats.jta.recovery.XAResourceRecoveryHelper;
import jakarta.transaction.HeuristicMixedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
import javax.sql.XAConnection;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.core.BaseConnection;
import org.postgresql.xa.PGXAConnection;
import org.postgresql.xa.PGXADataSource;
import org.springframework.jdbc.core.simple.JdbcClient;

class XaRecoveryTest {
    @Test
    void aCommitThatBank2MissedIsFinishedOnlyByRecovery(@TempDir Path log) throws Exception {
        var database = Servers.database("""
                CREATE TABLE accounts (id text, balance int);
                INSERT INTO accounts VALUES ('a1', 100), ('a2', 100)""");
        var source = new PGXADataSource();
        source.setUrl(database.getUrl());
        source.setUser(database.getUser());
        XAConnection bank1 = source.getXAConnection();
        XAConnection bank2 = failingAtCommit(database, XAException.XAER_RMFAIL);
        var balances = JdbcClient.create(database)
                .sql("SELECT balance FROM accounts ORDER BY id").query(Integer.class);

        // Scan quickly, and open no port for other processes to ask about transactions.
        System.setProperty("RecoveryEnvironmentBean.recoveryBackoffPeriod", "1");
        System.setProperty("CoordinatorEnvironmentBean.transactionStatusManagerEnable", "false");
        RecoveryManager recovery = XaRecovery.start("payments-1", log, List.of());
        try {
            var manager = TransactionManager.transactionManager();
            manager.setTransactionTimeout(600);
            manager.begin();
            add(bank1, "a1", -30);
            add(bank2, "a2", 30);
            manager.commit();
            bank2.close();
            recovery.scan();
            assertEquals(List.of(70, 100), balances.list());
            assertNotEquals(0, log.toFile().list().length);
            assertFalse(Files.exists(Path.of("ObjectStore")), "a store is in its default folder");

            XaRecovery.start("payments-1", log, List.of(helper(source.getXAConnection())));
            Await.until(() -> {
                recovery.scan();
                return balances.list().equals(List.of(70, 130));
            });

            // Narayana starts once in a process, so the case that it leaves is here too.
            manager.begin();
            add(bank1, "a1", -30);
            add(endedAtCommit(database), "a2", 30);
            assertThrows(HeuristicMixedException.class, manager::commit);
            recovery.scan();
            recovery.scan();
            assertEquals(List.of(40, 130), balances.list());
            XAResource operator = bank1.getXAResource();
            operator.commit(operator.recover(XAResource.TMSTARTRSCAN)[0], false);
            assertEquals(List.of(40, 160), balances.list());
        } finally {
            recovery.terminate();
            bank1.close();
        }
    }

    private static void add(XAConnection bank, String account, int dollars) throws Exception {
        var connection = bank.getConnection();
        var transaction = TransactionManager.transactionManager().getTransaction();
        transaction.enlistResource(bank.getXAResource());
        try (var update = connection.prepareStatement(
                "UPDATE accounts SET balance = balance + ? WHERE id = ?")) {
            update.setInt(1, dollars);
            update.setString(2, account);
            update.executeUpdate();
        }
    }

    private static XAConnection failingAtCommit(DataSource bank, int error) throws SQLException {
        return new PGXAConnection(bank.getConnection().unwrap(BaseConnection.class)) {
            @Override
            public void commit(Xid transaction, boolean onePhase) throws XAException {
                throw new XAException(error);
            }
        };
    }

    /** A shutdown ends the session with an error that the driver reports in this way. */
    private static XAConnection endedAtCommit(DataSource bank) throws SQLException {
        return failingAtCommit(bank, XAException.XAER_RMERR);
    }

    private static XAResourceRecoveryHelper helper(XAConnection bank) {
        return new XAResourceRecoveryHelper() {
            @Override
            public boolean initialise(String parameters) {
                return true;
            }

            @Override
            public XAResource[] getXAResources() throws Exception {
                return new XAResource[] {bank.getXAResource()};
            }
        };
    }
}
