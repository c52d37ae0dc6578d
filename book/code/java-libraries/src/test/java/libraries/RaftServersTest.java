package libraries;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.server.RaftServerConfigKeys.Snapshot;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.util.MD5FileUtil;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftServersTest {
    /** One setting, which each entry of the log replaces. */
    private static final class Limit extends BaseStateMachine {
        volatile Message value = Message.EMPTY;
        volatile boolean askedForSnapshot;

        @Override
        public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
            var entry = transaction.getLogEntry();
            value = Message.valueOf(entry.getStateMachineLogEntry().getLogData());
            updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
            return CompletableFuture.completedFuture(value);
        }

        @Override
        public CompletableFuture<Message> query(Message request) {
            return CompletableFuture.completedFuture(value);
        }

        @Override
        public long takeSnapshot() {
            askedForSnapshot = true;
            return -1; // none was taken
        }
    }

    @TempDir
    private File folder;
    private final List<RaftServer> servers = new ArrayList<>();
    private final Map<RaftServer, Limit> limits = new HashMap<>();
    private RaftGroup group;

    @AfterEach
    void stop() throws IOException {
        for (RaftServer server : servers) {
            server.close();
        }
    }

    @Test
    void aRestartFailsWithFormatAndReplaysTheLogWithRecover() throws Exception {
        assertEquals(List.of(new File("/tmp/raft-server")),
                RaftServerConfigKeys.storageDir(new RaftProperties()));
        var properties = new RaftProperties();
        RaftServer first = startAndWrite(1, properties);
        first.close();

        RaftServer byDefault = RaftServer.newBuilder().setServerId(first.getId()).setGroup(group)
                .setStateMachine(new Limit()).setProperties(properties).build();
        var error = assertThrows(Exception.class, byDefault::start);
        assertTrue(error.toString().contains("FORMAT"), error.toString());
        byDefault.close();

        RaftServer second = start(group.getPeer(first.getId()), properties);
        Await.until(() -> limits.get(second).value.getContent().toStringUtf8().equals("1"));
    }

    @Test
    void byDefaultALeaderWithoutAMajorityAnswersReads() throws Exception {
        RaftServer leader = startAndWrite(2, new RaftProperties());
        stopFollower();
        assertEquals("1", read(leader));
        assertFalse(limits.get(leader).askedForSnapshot);
    }

    @Test
    void withAReadIndexItDoesNot() throws Exception {
        RaftServer leader = startAndWrite(2, RaftServers.forProduction());
        Await.until(() -> limits.get(leader).askedForSnapshot);
        stopFollower();
        assertThrows(IOException.class, () -> read(leader));
    }

    @Test
    void butItRepeatsAReadThatAMajorityHasConfirmedOnce() throws Exception {
        RaftServer leader = startAndWrite(2, RaftServers.forProduction());
        assertEquals("1", read(leader));
        stopFollower();
        assertEquals("1", read(leader));
    }

    @Test
    void oldSnapshotsAreDeletedOnlyWithARetentionAndMd5Files() throws IOException {
        assertEquals(5, keptOfFiveSnapshots(new RaftProperties(), true));
        assertEquals(5, keptOfFiveSnapshots(RaftServers.forProduction(), false));
        assertEquals(3, keptOfFiveSnapshots(RaftServers.forProduction(), true));
    }

    /** Cleans up as a server does after each snapshot. */
    private long keptOfFiveSnapshots(RaftProperties properties, boolean withMd5)
            throws IOException {
        try (var disk = RaftStorage.newBuilder()
                .setDirectory(Files.createTempDirectory(folder.toPath(), "disk").toFile())
                .setOption(RaftStorage.StartupOption.FORMAT)
                .setStorageFreeSpaceMin(RaftServerConfigKeys.storageFreeSpaceMin(properties))
                .build()) {
            disk.initialize();
            var snapshots = new SimpleStateMachineStorage();
            snapshots.init(disk);
            var files = new ArrayList<File>();
            for (int index = 1; index <= 5; index++) {
                File file = snapshots.getSnapshotFile(1, index);
                Files.writeString(file.toPath(), "state");
                if (withMd5) {
                    MD5FileUtil.computeAndSaveMd5ForFile(file);
                }
                files.add(file);
            }
            snapshots.cleanupOldSnapshots(new SnapshotRetentionPolicy() {
                @Override
                public int getNumSnapshotsRetained() {
                    return Snapshot.retentionFileNum(properties);
                }
            });
            return files.stream().filter(File::exists).count();
        }
    }

    /** Returns the leader, once it has committed the value 1. */
    private RaftServer startAndWrite(int size, RaftProperties properties) throws Exception {
        // Long timeouts keep the first leader in office for the whole test.
        Rpc.setTimeoutMin(properties, TimeDuration.valueOf(60, SECONDS));
        Rpc.setTimeoutMax(properties, TimeDuration.valueOf(90, SECONDS));
        Snapshot.setAutoTriggerThreshold(properties, 1);
        // Otherwise Ratis commits an entry of its own, some time after the write.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        var peers = Arrays.stream(Processes.freePorts(size))
                .mapToObj(port -> RaftPeer.newBuilder()
                        .setId("n" + port).setAddress("127.0.0.1:" + port).build())
                .toList();
        group = RaftGroup.valueOf(RaftGroupId.randomId(), peers);
        for (RaftPeer follower : peers.subList(1, size)) {
            start(follower, new RaftProperties(properties));
        }
        // Only this server starts an election soon, so no vote is split.
        Rpc.setFirstElectionTimeoutMin(properties, TimeDuration.valueOf(500, MILLISECONDS));
        Rpc.setFirstElectionTimeoutMax(properties, TimeDuration.valueOf(1, SECONDS));
        // It sends a heartbeat every second, which is half of this timeout.
        Rpc.setTimeoutMin(properties, TimeDuration.valueOf(2, SECONDS));
        RaftServer leader = start(peers.get(0), properties);
        Await.until(() -> leader.getDivision(group.getGroupId()).getInfo().isLeaderReady());
        var patiently = RetryPolicies.retryForeverWithSleep(TimeDuration.valueOf(1, SECONDS));
        try (var client = client(leader).setRetryPolicy(patiently).build()) {
            assertTrue(client.io().send(Message.valueOf("1")).isSuccess());
        }
        return leader;
    }

    private RaftServer start(RaftPeer peer, RaftProperties properties) throws IOException {
        GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
        GrpcConfigKeys.Server.setPort(
                properties, Integer.parseInt(peer.getAddress().split(":")[1]));
        var limit = new Limit();
        var disk = new File(folder, peer.getId().toString());
        RaftServer server = RaftServers.start(peer.getId(), group, limit, properties, disk);
        servers.add(server);
        limits.put(server, limit);
        return server;
    }

    private void stopFollower() throws IOException {
        servers.get(0).close();
    }

    private String read(RaftServer leader) throws IOException {
        try (var client = client(leader).setRetryPolicy(RetryPolicies.noRetry()).build()) {
            return client.io().sendReadOnly(Message.EMPTY).getMessage().getContent().toStringUtf8();
        }
    }

    private RaftClient.Builder client(RaftServer leader) {
        var properties = new RaftProperties();
        RaftClientConfigKeys.Rpc.setRequestTimeout(properties, TimeDuration.valueOf(6, SECONDS));
        return RaftClient.newBuilder()
                .setRaftGroup(group).setLeaderId(leader.getId()).setProperties(properties);
    }
}
