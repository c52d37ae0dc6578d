package libraries;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.options.GetOption;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

final class PriceReads {
    // By default a read asks a majority, so a server that is cut off cannot answer it.
    // That is right for the checkout. A product page may prefer the server's own copy,
    // which can be old, and which etcd calls "serializable".
    static Optional<String> price(KV etcd, String product, boolean mayBeStale)
            throws ExecutionException, InterruptedException, TimeoutException {
        var key = ByteSequence.from("prices/" + product, UTF_8);
        var option = GetOption.builder().withSerializable(mayBeStale).build();
        // This timeout ends only the wait. While jetcd reaches no server, it keeps every
        // call in memory, so give the client an interceptor that sets a deadline on KV calls.
        return etcd.get(key, option).get(5, SECONDS).getKvs().stream()
                .map(entry -> entry.getValue().toString(UTF_8))
                .findFirst();
    }
}
