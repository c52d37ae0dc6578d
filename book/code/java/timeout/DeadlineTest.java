package timeout;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

public final class DeadlineTest {
    private static final long MS = 1_000_000L;
    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    public static void main(String[] args) throws Exception {
        var limit = Duration.ofSeconds(2);
        for (String header : new String[] {"9000", "soon", null}) {
            assert Deadline.accept(header, limit, 0).at() == 2000 * MS : "the server's limit holds";
        }
        try (var server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            var uri = URI.create("http://127.0.0.1:" + server.getLocalPort());
            var call = HttpRequest.newBuilder(uri);
            var deadline = Deadline.accept("61000", Duration.ofHours(1), 0);
            assert timesOut(deadline, call, deadline.at()) : "a call without time is not sent";

            var whole = answer(server, "full");
            assert deadline.send(CLIENT, call, 1000 * MS).body().equals("full");
            assert whole.get().contains("Timeout-Ms: 60000") : "a call gets what is left";

            var stalled = answer(server, "fu");
            assert timesOut(deadline, call, deadline.at() - 1000 * MS) : "the body counts too";
            // The server's task ends only when the client has closed the connection.
            stalled.get(60, TimeUnit.SECONDS);
        }
    }

    private static boolean timesOut(Deadline deadline, HttpRequest.Builder call, long now)
            throws Exception {
        try {
            deadline.send(CLIENT, call, now);
            return false;
        } catch (TimeoutException expected) {
            return true;
        }
    }

    /** Promises four bytes, sends these, and returns the request's lines once the client closes. */
    private static FutureTask<List<String>> answer(ServerSocket server, String body) {
        var task = new FutureTask<>(() -> {
            try (var socket = server.accept()) {
                socket.setSoTimeout(60_000);
                var in = new BufferedReader(new InputStreamReader(socket.getInputStream()));
                var lines = in.lines().takeWhile(line -> !line.isEmpty()).toList();
                var head = "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 4\r\n\r\n";
                socket.getOutputStream().write((head + body).getBytes());
                in.read();
                return lines;
            }
        });
        var thread = new Thread(task);
        thread.setDaemon(true);
        thread.start();
        return task;
    }
}
