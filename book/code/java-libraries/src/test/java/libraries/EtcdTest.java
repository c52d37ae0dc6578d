package libraries;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.election.LeaderKey;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.support.Observers;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The snippets that use jetcd. */
class EtcdTest {
    @AutoClose
    private static Processes servers;
    @AutoClose
    private static Client etcd;
    private static KV store;
    private static String url;

    @BeforeAll
    static void startEtcd(@TempDir Path folder) throws Exception {
        int port = Processes.freePorts(1)[0];
        servers = new Processes(folder);
        servers.startEtcd(port);
        url = Processes.url(port);
        etcd = Client.builder().endpoints(url).build();
        store = etcd.getKVClient();
        store.get(bytes("connect")).get();
    }

    @Test
    void aServerWithoutAMajorityAnswersOnlySerializableReads(@TempDir Path own) throws Exception {
        int[] ports = Processes.freePorts(2);
        try (var cluster = new Processes(own)) {
            Process n2 = cluster.startEtcd(ports).get(1);
            try (var n1 = Client.builder().endpoints(Processes.url(ports[0])).build()) {
                KV prices = n1.getKVClient();
                despiteElections(() -> prices.put(bytes("prices/ticket"), bytes("1")).get());
                var fresh = despiteElections(() -> PriceReads.price(prices, "ticket", false));
                assertEquals(Optional.of("1"), fresh);
                n2.destroyForcibly().waitFor();
                assertFalse(GetOption.DEFAULT.isSerializable());
                assertEquals(Optional.of("1"), PriceReads.price(prices, "ticket", true));
                assertThrows(Exception.class, () -> PriceReads.price(prices, "ticket", false));
            }
        }
    }

    @Test
    void theFirstProposalStaysChosenUnlessAPlainPutOverwritesIt() throws Exception {
        ByteSequence key = bytes("primary/2");
        assertEquals(bytes("A"), ChoosePrimary.propose(store, key, bytes("A")));
        assertEquals(bytes("A"), ChoosePrimary.propose(store, key, bytes("B")));
        store.put(key, bytes("B")).get();
        assertEquals(bytes("B"), read(key).orElseThrow().getValue());
    }

    @Test
    void aFormerLeaderCanWriteOnlyWithoutTheCheck() throws Exception {
        LeaderKey n1 = campaign("n1");
        assertTrue(SeatSales.sell(store, n1, bytes("seat/11"), bytes("c1")));
        etcd.getLeaseClient().revoke(n1.getLease()).get();
        LeaderKey n3 = campaign("n3");

        assertFalse(SeatSales.sell(store, n1, bytes("seat/12"), bytes("c1")));
        assertTrue(SeatSales.sell(store, n3, bytes("seat/12"), bytes("c2")));
        assertFalse(SeatSales.sell(store, n3, bytes("seat/12"), bytes("c3")));
        store.put(bytes("seat/12"), bytes("c1")).get();
        assertEquals(bytes("c1"), read(bytes("seat/12")).orElseThrow().getValue());
    }

    @Test
    void onlyTheLoopBringsBackAnInstanceWhoseLeaseHasEnded() throws Exception {
        ByteSequence plain = bytes("instances/i1");
        long lease = etcd.getLeaseClient().grant(10).get().getID();
        store.put(plain, bytes("a1"), PutOption.builder().withLeaseId(lease).build()).get();
        etcd.getLeaseClient().keepAlive(lease, Observers.observer(response -> {}));
        ByteSequence kept = bytes("instances/i2");
        var instance = new FutureTask<>(() -> {
            Registration.keep(etcd, kept, bytes("a2"));
            return null;
        });
        new Thread(instance).start();
        try {
            Await.until(() -> read(kept).isPresent());
            etcd.getLeaseClient().revoke(lease).get();
            etcd.getLeaseClient().revoke(read(kept).orElseThrow().getLease()).get();
            Await.until(() -> read(kept).isPresent());
            assertEquals(Optional.empty(), read(plain));
        } finally {
            instance.cancel(true);
        }
    }

    @Test
    void aLateWriteDoesNotTieTheKeyToAnAbandonedLease() throws Exception {
        ByteSequence key = bytes("instances/i3");
        store.put(key, bytes("from before a restart")).get();
        var late = new LateWrite();
        try (var client = Client.builder().endpoints(url).interceptor(late).build()) {
            var instance = new FutureTask<>(() -> {
                Registration.keep(client, key, bytes("a3"));
                return null;
            });
            new Thread(instance).start();
            try {
                Await.until(() -> leaseOf(key) != 0);
                late.deliver();
                assertNotEquals(late.lease(), leaseOf(key));
            } finally {
                instance.cancel(true);
            }
        }
    }

    /** On a busy machine heartbeats come late, and a call fails during the election. */
    private static <T> T despiteElections(Callable<T> call) throws Exception {
        while (true) {
            try {
                return call.call();
            } catch (ExecutionException | TimeoutException noLeader) {
                Thread.sleep(100); // JUnit's timeout ends the loop
            }
        }
    }

    private static LeaderKey campaign(String server) throws Exception {
        long lease = etcd.getLeaseClient().grant(600).get().getID();
        return etcd.getElectionClient()
                .campaign(bytes("theatre"), lease, bytes(server)).get().getLeader();
    }

    private static Optional<KeyValue> read(ByteSequence key) throws Exception {
        return store.get(key).get().getKvs().stream().findFirst();
    }

    private static long leaseOf(ByteSequence key) throws Exception {
        return read(key).map(KeyValue::getLease).orElse(0L);
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }
}
