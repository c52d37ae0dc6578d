package libraries;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.support.Observers;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

final class Registration {
    private static final Logger LOG = LoggerFactory.getLogger(Registration.class);

    // keepAlive() renews a lease, but does not replace one that has expired. Without the
    // loop, one long pause would remove a healthy instance until its next restart.
    static void keep(Client etcd, ByteSequence key, ByteSequence address)
            throws InterruptedException {
        while (true) {
            try {
                // A timeout in get() would leave each call in memory while etcd is down.
                var lease = etcd.getLeaseClient().grant(10, 5, SECONDS).get();
                var leased = PutOption.builder().withLeaseId(lease.getID()).build();
                // A put that has timed out can arrive after the next one, and tie the key
                // to a lease that is never renewed. So it must find the key unchanged.
                long granted = lease.getHeader().getRevision();
                var put = etcd.getKVClient().txn()
                        .If(new Cmp(key, Cmp.Op.LESS, CmpTarget.modRevision(granted + 1)))
                        .Then(Op.put(key, address, leased));
                if (!put.commit().get(5, SECONDS).isSucceeded()) {
                    continue;
                }
                var ended = new CompletableFuture<Void>();
                var observer = Observers.<LeaseKeepAliveResponse>builder()
                        .onError(ended::completeExceptionally)
                        .onCompleted(() -> ended.complete(null))
                        .build();
                var renewal = etcd.getLeaseClient().keepAlive(lease.getID(), observer);
                try (renewal) {
                    ended.get();
                }
            } catch (ExecutionException | TimeoutException error) {
                LOG.warn("Registering again", error);
                Thread.sleep(1_000);
            }
        }
    }
}
