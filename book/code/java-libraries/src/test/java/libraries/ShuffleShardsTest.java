package libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ShuffleShardsTest {
    private static final List<String> SERVERS =
            IntStream.rangeClosed(1, 8).mapToObj(number -> "s" + number).toList();

    @Test
    void goodFastHashDiffersBetweenProcesses() throws Exception {
        assertNotEquals(inNewProcess(ShuffleShardsTest::goodFastHash),
                inNewProcess(ShuffleShardsTest::goodFastHash));
    }

    @Test
    void everyRouterChoosesTheSameServers() throws Exception {
        var reversed = new ArrayList<>(SERVERS);
        Collections.reverse(reversed);
        assertEquals(ShuffleShards.serversOf("a", reversed), inNewProcess(loader -> {
            var serversOf = loader.loadClass(ShuffleShards.class.getName())
                    .getDeclaredMethod("serversOf", String.class, List.class);
            serversOf.setAccessible(true);
            return serversOf.invoke(null, "a", SERVERS);
        }));
    }

    @Test
    void tenantsUseAll28Pairs() {
        assertEquals(28, IntStream.range(0, 1_000)
                .mapToObj(tenant -> Set.copyOf(ShuffleShards.serversOf("t" + tenant, SERVERS)))
                .distinct().count());
    }

    private interface Program {
        Object run(ClassLoader loader) throws Exception;
    }

    /** A class loader of its own initialises Guava again, as a new process would. */
    private static Object inNewProcess(Program program) throws Exception {
        URL[] path = Stream.of(Hashing.class, ShuffleShards.class)
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                .toArray(URL[]::new);
        try (var loader = new URLClassLoader(path, ClassLoader.getPlatformClassLoader())) {
            return program.run(loader);
        }
    }

    private static String goodFastHash(ClassLoader loader) throws Exception {
        Object function = loader.loadClass(Hashing.class.getName())
                .getMethod("goodFastHash", int.class).invoke(null, 128);
        return loader.loadClass(HashFunction.class.getName())
                .getMethod("hashInt", int.class).invoke(function, 1).toString();
    }
}
