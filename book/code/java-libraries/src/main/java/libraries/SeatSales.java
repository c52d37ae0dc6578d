package libraries;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.election.LeaderKey;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

final class SeatSales {
    // Election.campaign() returns the LeaderKey once you have won, and never tells you
    // that your lease has expired and another server leads. So let etcd check, with each
    // write, that the key with which you won still exists.
    static boolean sell(KV etcd, LeaderKey won, ByteSequence seat, ByteSequence buyer)
            throws ExecutionException, InterruptedException, TimeoutException {
        var stillLeader = new Cmp(
                won.getKey(), Cmp.Op.EQUAL, CmpTarget.createRevision(won.getRevision()));
        var unsold = new Cmp(seat, Cmp.Op.EQUAL, CmpTarget.createRevision(0));
        // This timeout ends only the wait. While jetcd reaches no server, it keeps every
        // call in memory, so give the client an interceptor that sets a KV deadline.
        // A sale that has timed out can still succeed, and a retry then returns false.
        return etcd.txn()
                .If(stillLeader, unsold)
                .Then(Op.put(seat, buyer, PutOption.DEFAULT))
                .commit().get(10, SECONDS).isSucceeded();
    }
}
