package libraries;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;

final class ShuffleShards {
    // Each tenant gets the two servers with its lowest scores. Every router must compute
    // the same scores, so name the algorithm: Hashing.goodFastHash() takes a new seed in
    // each process, and a tenant's flood would then reach other servers through each one.
    static List<String> serversOf(String tenant, List<String> servers) {
        ToLongFunction<String> score = server -> Hashing.murmur3_128()
                .hashString(tenant + "/" + server, UTF_8)
                .asLong();
        return servers.stream()
                .sorted(Comparator.comparingLong(score))
                .limit(2)
                .toList();
    }
}
