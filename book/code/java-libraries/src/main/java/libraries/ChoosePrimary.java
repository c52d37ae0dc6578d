package libraries;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

final class ChoosePrimary {
    // A plain put() lets p2 overwrite the choice of p1, so write only if the key is new.
    // A comparison that fails is no error: promote the replica that this returns, which
    // may not be yours. After a timeout the outcome is unknown, so call it again.
    static ByteSequence propose(KV etcd, ByteSequence key, ByteSequence replica)
            throws ExecutionException, InterruptedException, TimeoutException {
        // This timeout ends only the wait. While jetcd reaches no server, it keeps every
        // call in memory, so give the client an interceptor that sets a KV deadline.
        TxnResponse result = etcd.txn()
                .If(new Cmp(key, Cmp.Op.EQUAL, CmpTarget.createRevision(0)))
                .Then(Op.put(key, replica, PutOption.DEFAULT))
                .Else(Op.get(key, GetOption.DEFAULT))
                .commit().get(10, SECONDS);
        if (result.isSucceeded()) {
            return replica;
        }
        return result.getGetResponses().get(0).getKvs().get(0).getValue();
    }
}
