package libraries;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Servers that a test starts from PATH, on loopback. */
final class Processes implements AutoCloseable {
    private final List<Process> started = new ArrayList<>();
    private final Path folder;

    Processes(Path folder) {
        this.folder = folder;
    }

    /** Ports that are free now. All are held at once, so that they differ. */
    static int[] freePorts(int count) throws IOException {
        var sockets = new ArrayList<ServerSocket>();
        while (sockets.size() < count) {
            sockets.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
        }
        int[] ports = sockets.stream().mapToInt(ServerSocket::getLocalPort).toArray();
        for (ServerSocket socket : sockets) {
            socket.close();
        }
        return ports;
    }

    /** Starts a command whose words are separated by spaces. */
    Process start(String command) throws IOException {
        Process process = new ProcessBuilder(command.split(" "))
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log(started.size()).toFile())
                .start();
        started.add(process);
        return process;
    }

    void awaitOutput(Process process, String text) throws Exception {
        Await.until(() -> {
            String output = Files.readString(log(started.indexOf(process)));
            assertTrue(process.isAlive(), output);
            return output.contains(text);
        });
    }

    Process startRedis(int port, String options) throws Exception {
        Process redis = start("redis-server --bind 127.0.0.1 --port " + port + " " + options);
        awaitOutput(redis, "Ready to accept");
        return redis;
    }

    /** Starts a cluster with a member for each of the ports, which are for clients. */
    List<Process> startEtcd(int... ports) throws Exception {
        int[] peers = freePorts(ports.length);
        String cluster = IntStream.range(0, ports.length)
                .mapToObj(index -> "n" + index + "=" + url(peers[index]))
                .collect(Collectors.joining(","));
        var members = new ArrayList<Process>();
        for (int index = 0; index < ports.length; index++) {
            members.add(start("etcd --name n" + index + " --initial-cluster " + cluster
                    + " --listen-client-urls " + url(ports[index])
                    + " --advertise-client-urls " + url(ports[index])
                    + " --listen-peer-urls " + url(peers[index])
                    + " --initial-advertise-peer-urls " + url(peers[index])));
        }
        for (Process member : members) {
            awaitOutput(member, "ready to serve client requests");
        }
        return members;
    }

    static String url(int port) {
        return "http://127.0.0.1:" + port;
    }

    private Path log(int index) {
        return folder.resolve(index + ".log");
    }

    @Override
    public void close() {
        started.forEach(process -> process.destroyForcibly().onExit().join());
    }
}
